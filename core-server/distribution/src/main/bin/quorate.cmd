@echo off
rem Runs Quorate on Windows, for development. It reads the same variables as the script "quorate"
rem beside it, but leaves the heap size and the collector to the JVM.
setlocal EnableExtensions DisableDelayedExpansion

for %%d in ("%~dp0..") do set "_home=%%~fd"

set "_java="
for %%j in (java.exe) do set "_java=%%~$PATH:j"
if defined JAVA_HOME set "_java=%JAVA_HOME%\bin\java.exe"
if not defined _java goto noJava
if not exist "%_java%" goto noJava

rem Logback would discard all lines.
if not defined QUORATE_LOG_FORMAT set "QUORATE_LOG_FORMAT=text"
if not "%QUORATE_LOG_FORMAT%"=="text" if not "%QUORATE_LOG_FORMAT%"=="json" goto badFormat

set "_server="
for %%c in (server ensemble demo) do if "%~1"=="%%c" set "_server=yes"
set "_options="
if defined _server set _options=-XX:+ExitOnOutOfMemoryError %QUORATE_SERVER_OPTS%

"%_java%" ^
  --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow -Djdk.console=java.base ^
  "-Dquorate.home=%_home%" "-Dlogback.configurationFile=%_home%\conf\logback.xml" ^
  %QUORATE_OPTS% %_options% -cp "%_home%\lib\*" io.quorate.server.cli.QuorateMain %*
exit /b %ERRORLEVEL%

:noJava
echo quorate: Found no java.exe. Install Java 17 or newer, and set JAVA_HOME to its directory. 1>&2
exit /b 69

:badFormat
echo quorate: QUORATE_LOG_FORMAT: expected text or json, found %QUORATE_LOG_FORMAT% 1>&2
exit /b 78
