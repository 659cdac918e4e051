package io.quorate.server.cli.demo;

import java.nio.file.Path;

/** Writes commands that a user can paste into another terminal. */
enum ShellSyntax {
  POSIX(
      "another terminal",
      "export PATH=%s:\"$PATH\"",
      "export QUORATE_CONNECT=%s",
      "kill -9",
      "touch"),
  POWERSHELL(
      "another PowerShell",
      "$env:PATH = %s + ';' + $env:PATH",
      "$env:QUORATE_CONNECT = '%s'",
      "taskkill /F /PID",
      "New-Item");

  final String place;
  final String addToPath;
  final String setServers;
  final String kill;
  final String createFile;

  ShellSyntax(String place, String addToPath, String setServers, String kill, String createFile) {
    this.place = place;
    this.addToPath = addToPath;
    this.setServers = setServers;
    this.kill = kill;
    this.createFile = createFile;
  }

  String quoted(Path path) {
    String word = path.toString();
    return word.matches("[\\w/.-]++")
        ? word
        : "'" + word.replace("'", this == POSIX ? "'\\''" : "''") + "'";
  }
}
