<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Quorate</name>
  <description>A coordination service: replicated tree, sessions, watches, and recipes on top.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <developers>
    <developer>
      <name>The Quorate developers</name>
    </developer>
  </developers>

  <modules>
    <module>core-client/client</module>
    <module>core-server/server</module>
    <module>core-server/embedded</module>
    <module>core-server/zookeeper</module>
    <module>recipes/recipes</module>
    <module>recipes/http</module>
    <module>core-server/console</module>
    <module>recipes/dns</module>
    <module>core-server/kubernetes</module>
    <module>core-server/cli</module>
    <module>core-server/distribution</module>
    <module>core-server/simulator</module>
    <module>core-server/system-tests</module>
    <module>core-server/install-tests</module>
    <module>recipes/all</module>
    <module>recipes/bom</module>
    <module>core-server/test-kit</module>
    <module>recipes/spring-boot-autoconfigure</module>
    <module>recipes/spring-boot-starter</module>
    <module>recipes/spring-cloud-tests</module>
    <module>samples/jobs</module>
    <module>samples/tour</module>
    <module>samples/benchmark</module>
    <module>samples/doc-tests</module>
    <module>samples/compatibility</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that two builds of one commit give the same bytes. A release uses the time of its commit. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Libraries -->
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.37.1</protobuf.version>
    <caffeine.version>3.3.1</caffeine.version>
    <resilience4j.version>2.4.0</resilience4j.version>
    <micrometer.version>1.18.1</micrometer.version>
    <shedlock.version>6.6.1</shedlock.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <nimbus-jose-jwt.version>10.11.1</nimbus-jose-jwt.version>
    <spring-security.version>6.5.11</spring-security.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <picocli.version>4.7.7</picocli.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <h2.version>2.6.260</h2.version>
    <mariadb.version>4.0.0</mariadb.version>
    <mysql.version>26.10.0</mysql.version>
    <hikaricp.version>7.1.0</hikaricp.version>
    <postgresql.version>42.7.15</postgresql.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <jackson.version>2.23.1</jackson.version>
    <!-- The oldest that we support; samples/shop runs with newer ones, too. -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <!-- Of its release train 2025.0, which belongs to this version of Spring Boot. -->
    <spring-cloud.version>4.3.3</spring-cloud.version>
    <feign.version>13.6.1</feign.version>
    <!-- An application can have an older asm, with which asm-analysis 9.11 fails to load. -->
    <asm.version>9.10.1</asm.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>

    <!-- Libraries of the tests -->
    <!-- The test kit must work with JUnit 5, which Spring Boot 3.5 uses. -->
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <!-- The release line whose behaviour we implement. -->
    <zookeeper.version>3.9.7</zookeeper.version>
    <curator.version>5.9.0</curator.version>
    <jetcd.version>0.8.7</jetcd.version>
    <redisson.version>4.8.0</redisson.version>
    <!-- The version that jetcd uses. -->
    <grpc.version>1.82.0</grpc.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <jedis.version>8.0.2</jedis.version>
    <awssdk.version>2.61.4</awssdk.version>
    <kerby.version>2.1.2</kerby.version>

    <!-- Tools. Newer formatters than 1.28.0 and newer Error Prones than 2.42.0 do not run on JDK 17. -->
    <google-java-format.version>1.28.0</google-java-format.version>

    <!--
      The supported packages. The compiler requires their complete Javadoc.
      SupportedApiTest compares the other places with this list. javac allows no spaces in it.
    -->
    <quorate.api>io.quorate,io.quorate.client,io.quorate.data,io.quorate.grpc,io.quorate.recipes,io.quorate.recipes.atomic,io.quorate.recipes.barrier,io.quorate.recipes.cache,io.quorate.recipes.config,io.quorate.recipes.discovery,io.quorate.recipes.group,io.quorate.recipes.jdbc,io.quorate.recipes.job,io.quorate.recipes.leader,io.quorate.recipes.lock,io.quorate.recipes.queue,io.quorate.shedlock,io.quorate.server.embedded,io.quorate.spring,io.quorate.spring.config,io.quorate.spring.discovery,io.quorate.spring.test,io.quorate.test</quorate.api>

    <!-- A module with a name of its own is published. -->
    <quorate.module>io.quorate.unpublished</quorate.module>
    <quorate.manifest>${project.build.directory}/commit/MANIFEST.MF</quorate.manifest>
    <!-- True in the modules with supported packages. The Javadoc of the site and SupportedApiTest look for it. -->
    <quorate.hasApi>false</quorate.hasApi>

    <!-- The search for unused dependencies needs the compiled tests. -->
    <quorate.analysisPhase>test-compile</quorate.analysisPhase>

    <!-- Surefire -->
    <quorate.tags />
    <quorate.excludedTags>long | programs | (slow &amp; !smoke)</quorate.excludedTags>
    <quorate.long>false</quorate.long>
    <!-- Looks at one buffer of 128; paranoid, which looks at all, costs time in every test with sockets. -->
    <quorate.test.leakDetection>advanced</quorate.test.leakDetection>
    <quorate.test.heap>1g</quorate.test.heap>
    <quorate.test.collector />
    <quorate.test.timeout>3 m</quorate.test.timeout>
    <quorate.test.moduleTimeoutSeconds>1200</quorate.test.moduleTimeoutSeconds>
    <!-- For a single run: mvn test -Dquorate.test.jvmArgs="-Xlog:gc -Dquorate.seed=7" -->
    <quorate.test.jvmArgs />
  </properties>

  <!-- The versions that several modules share, and those that override a transitive version. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-client</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-server</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-zookeeper</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-zookeeper</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-embedded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-recipes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-recipes</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <!-- Version 3 needs Jackson 3. -->
        <version>2.0.8</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-dns</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-all</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-spring-boot-autoconfigure</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.resilience4j</groupId>
        <artifactId>resilience4j-retry</artifactId>
        <version>${resilience4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>${h2.version}</version>
      </dependency>
      <dependency>
        <groupId>com.zaxxer</groupId>
        <artifactId>HikariCP</artifactId>
        <version>${hikaricp.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>${nimbus-jose-jwt.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.security</groupId>
        <artifactId>spring-security-crypto</artifactId>
        <version>${spring-security.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${java-diff-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-autoconfigure</artifactId>
        <version>${spring-boot.version}</version>
      </dependency>
      <!-- Spring Cloud's starters for ZooKeeper ask for older versions of these three. -->
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-commons</artifactId>
        <version>${spring-cloud.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-context</artifactId>
        <version>${spring-cloud.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-loadbalancer</artifactId>
        <version>${spring-cloud.version}</version>
      </dependency>
      <!-- Only for @GuardedBy, which Error Prone checks; nothing of it is needed at run time. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>

      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <!-- Only tests and the benchmark use ZooKeeper and Curator. -->
      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>${zookeeper.version}</version>
        <exclusions>
          <exclusion>
            <groupId>ch.qos.logback</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-framework</artifactId>
        <version>${curator.version}</version>
        <exclusions>
          <exclusion>
            <groupId>ch.qos.logback</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-recipes</artifactId>
        <version>${curator.version}</version>
        <exclusions>
          <exclusion>
            <groupId>ch.qos.logback</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-x-discovery</artifactId>
        <version>${curator.version}</version>
      </dependency>
      <!-- ZooKeeper's server needs these two, but does not declare them. -->
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>4.2.40</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>1.1.10.12</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- What every module's tests use. -->
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <!-- For the jars of a release, and for the site. -->
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <!-- The compiler has checked the comments. -->
            <doclint>none</doclint>
            <legacyMode>true</legacyMode>
            <detectOfflineLinks>false</detectOfflineLinks>
            <quiet>true</quiet>
            <excludePackageNames>io.quorate.client.*:io.quorate.protocol:io.quorate.protocol.*:io.quorate.text:io.quorate.tls:*.internal:*.internal.*</excludePackageNames>
            <nohelp>true</nohelp>
            <archive>
              <manifestFile>${quorate.manifest}</manifestFile>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <!-- With -Dmaven.test.skip, Maven still resolves the test jars. They are then empty. -->
            <skip>false</skip>
            <archive>
              <manifestFile>${quorate.manifest}</manifestFile>
              <manifestEntries>
                <Automatic-Module-Name>${quorate.module}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <!--
            For jars with Netty and protobuf inside. The prefix is the same in all of them, so that one
            finds its libraries in the other. Netty's native library reads it from its file's name,
            after the last "lib" there: no part of the prefix may have these letters.
          -->
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <configuration>
            <relocations>
              <relocation>
                <pattern>io.netty</pattern>
                <shadedPattern>io.quorate.shaded.io.netty</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.bouncycastle</pattern>
                <shadedPattern>io.quorate.shaded.org.bouncycastle</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.google.protobuf</pattern>
                <shadedPattern>io.quorate.shaded.com.google.protobuf</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.yaml.snakeyaml</pattern>
                <shadedPattern>io.quorate.shaded.org.yaml.snakeyaml</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.github.difflib</pattern>
                <shadedPattern>io.quorate.shaded.com.github.difflib</shadedPattern>
              </relocation>
              <relocation>
                <pattern>META-INF/native/libnetty</pattern>
                <shadedPattern>META-INF/native/libio_quorate_shaded_netty</shadedPattern>
              </relocation>
            </relocations>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <exclude>module-info.class</exclude>
                  <exclude>META-INF/versions/*/module-info.class</exclude>
                  <exclude>META-INF/versions/*/org/yaml/**</exclude>
                  <exclude>META-INF/maven/**</exclude>
                  <exclude>META-INF/native-image/**</exclude>
                  <exclude>META-INF/io.netty.versions.properties</exclude>
                  <exclude>META-INF/services/reactor.blockhound.*</exclude>
                  <exclude>google/protobuf/**</exclude>
                  <exclude>quorate_native.proto</exclude>
                </excludes>
              </filter>
              <filter>
                <artifact>org.bouncycastle:*</artifact>
                <excludes>
                  <exclude>META-INF/BC*</exclude>
                  <exclude>META-INF/services/**</exclude>
                  <exclude>META-INF/versions/**</exclude>
                </excludes>
              </filter>
            </filters>
            <transformers>
              <!-- Keeps the manifest of the module's own jar. -->
              <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer" />
            </transformers>
          </configuration>
          <executions>
            <execution>
              <phase>package</phase>
              <goals>
                <goal>shade</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <failOnWarning>true</failOnWarning>
            <!-- The analysis reports only unused dependencies. A module may use a transitive one. -->
            <ignoredUsedUndeclaredDependencies>*</ignoredUsedUndeclaredDependencies>
            <ignoreAllNonTestScoped>true</ignoreAllNonTestScoped>
            <ignoredUnusedDeclaredDependencies>
              <!-- Every module inherits these test libraries, even if it has no tests. -->
              <ignore>org.junit.jupiter:junit-jupiter</ignore>
              <ignore>org.junit.platform:junit-platform-launcher</ignore>
              <ignore>org.assertj:assertj-core</ignore>
              <ignore>com.tngtech.archunit:archunit-junit5</ignore>
            </ignoredUnusedDeclaredDependencies>
          </configuration>
        </plugin>

        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <compilerArgs>
              <!--
                processing: javac complains of annotations (JUnit's, jspecify's) that no processor claims.
                serial: we serialize nothing by Java's means; exceptions need no serialVersionUID.
                try: `try (var lease = acquire())` with an unused variable is our idiom for scopes.
                classfile: annotations of libraries whose own annotation jars are not on the path.
                fallthrough: protoc generates such switches. Error Prone checks our own code for them.
              -->
              <arg>-Xlint:all,-processing,-serial,-try,-classfile,-fallthrough</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Xdoclint:all/protected</arg>
                  <arg>-Xdoclint/package:${quorate.api}</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <!-- 3.7 needs Maven 3.9. -->
          <version>3.6.1</version>
          <configuration>
            <enableAssertions>true</enableAssertions>
            <forkCount>2</forkCount>
            <groups>${quorate.tags}</groups>
            <excludedGroups>${quorate.excludedTags}</excludedGroups>
            <!-- The quicker compiler: tests run for seconds, and the other one would take a third of their processor time.
                 It lowers the code cache to 48 MiB, which the system tests fill. -->
            <argLine>-Xms512m -Xmx${quorate.test.heap} ${quorate.test.collector} -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+HeapDumpOnOutOfMemoryError -XX:HeapDumpPath=${project.build.directory} ${quorate.test.jvmArgs}</argLine>
            <systemPropertyVariables>
              <io.netty.leakDetection.level>${quorate.test.leakDetection}</io.netty.leakDetection.level>
              <quorate.long>${quorate.long}</quorate.long>
            </systemPropertyVariables>
            <!-- A module whose tests hang is ended, and so is a single test; a thread dump comes first. -->
            <forkedProcessTimeoutInSeconds>${quorate.test.moduleTimeoutSeconds}</forkedProcessTimeoutInSeconds>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.timeout.default = ${quorate.test.timeout}
                junit.jupiter.execution.timeout.threaddump.enabled = true
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>

        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
                <style>GOOGLE</style>
                <reflowLongStrings>true</reflowLongStrings>
                <formatJavadoc>true</formatJavadoc>
              </googleJavaFormat>
              <removeUnusedImports />
              <endWithNewline />
            </java>
          </configuration>
        </plugin>

        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.7.0</version>
          <executions>
            <execution>
              <id>ground-rules</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireJavaVersion>
                    <version>[17,)</version>
                  </requireJavaVersion>
                  <requireMavenVersion>
                    <version>[3.8.1,)</version>
                  </requireMavenVersion>
                  <requirePluginVersions />
                  <banDuplicatePomDependencyVersions />
                  <dependencyConvergence />
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <!-- Writes the manifest. The commit comes from Git, else from the file that git archive fills in, else it is "unknown". -->
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>commit</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if">
                <available property="commit.isClone" file="${maven.multiModuleProjectDirectory}/.git" />
                <!-- With the explicit directory, Git ignores a repository around an unpacked archive. -->
                <exec if:set="commit.isClone" executable="git" dir="${maven.multiModuleProjectDirectory}" failifexecutionfails="false"
                      outputproperty="commit.head" errorproperty="commit.error" resultproperty="commit.exit">
                  <arg line="--git-dir=.git rev-parse HEAD" />
                </exec>
                <exec if:set="commit.isClone" executable="git" dir="${maven.multiModuleProjectDirectory}" failifexecutionfails="false"
                      outputproperty="commit.changes" errorproperty="commit.error">
                  <arg line="--git-dir=.git --no-optional-locks status --porcelain --untracked-files=normal" />
                </exec>
                <loadfile property="commit.archived" srcFile="${maven.multiModuleProjectDirectory}/.mvn/commit" quiet="true">
                  <filterchain>
                    <striplinebreaks />
                  </filterchain>
                </loadfile>
                <condition property="commit.mark" value="" else="-dirty">
                  <equals arg1="${commit.changes}" arg2="" />
                </condition>
                <condition property="commit.id" value="${commit.head}${commit.mark}">
                  <equals arg1="${commit.exit}" arg2="0" />
                </condition>
                <condition property="commit.id" value="${commit.archived}" else="unknown">
                  <matches string="${commit.archived}" pattern="^[0-9a-f]+$" />
                </condition>

                <!-- The jar plugin would keep a jar of which only the manifest is outdated. -->
                <condition property="commit.outdated" value="nothing" else="*.jar commit/*">
                  <available file="${project.build.directory}/commit/${commit.id}" />
                </condition>
                <delete dir="${project.build.directory}" includes="${commit.outdated}" quiet="true" />
                <echo file="${project.build.directory}/commit/${commit.id}" />
                <echo file="${quorate.manifest}"
                      message="Implementation-Version: ${project.version}${line.separator}Quorate-Commit: ${commit.id}${line.separator}" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Formatting, Error Prone, NullAway and unused dependencies. They triple the time to compile; `.ci/run` uses them. -->
    <profile>
      <id>checks</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-Xplugin:ErrorProne ${quorate.errorprone.flags} ${quorate.nullaway.flags}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-Xplugin:ErrorProne ${quorate.errorprone.flags} -Xep:NullAway:OFF</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>com.diffplug.spotless</groupId>
              <artifactId>spotless-maven-plugin</artifactId>
              <executions>
                <execution>
                  <id>formatting</id>
                  <!-- Early, so that a formatting slip shows within seconds. -->
                  <phase>process-sources</phase>
                  <goals>
                    <goal>check</goal>
                  </goals>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>unused-dependencies</id>
                <phase>${quorate.analysisPhase}</phase>
                <goals>
                  <goal>analyze-only</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Classes from a build without the checks would count as up to date. -->
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>compile-again</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                    </fileset>
                    <fileset>
                      <directory>${project.build.testOutputDirectory}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
      <properties>
        <!--
          A list we chose, all of it at ERROR: with -Werror a mere warning would stop the build just the
          same, and the full set of Error Prone's warnings contains matters of taste. A check is added
          here in its own commit. Generated code is not ours to correct.
        -->
        <quorate.errorprone.flags>-XepDisableAllWarnings
          -XepDisableWarningsInGeneratedCode
          -XepExcludedPaths:.*/target/generated-(test-)?sources/.*
          -Xep:MissingCasesInEnumSwitch:ERROR
          -Xep:FutureReturnValueIgnored:ERROR
          -Xep:UnusedVariable:ERROR
          -Xep:UnusedMethod:ERROR
          -Xep:UnusedNestedClass:ERROR
          -Xep:DefaultCharset:ERROR
          -Xep:GuardedBy:ERROR
          -Xep:AssertEqualsArgumentOrderChecker:ERROR
          -Xep:AttemptedNegativeZero:ERROR
          -Xep:BadComparable:ERROR
          -Xep:BadImport:ERROR
          -Xep:BigDecimalEquals:ERROR
          -Xep:BoxedPrimitiveEquality:ERROR
          -Xep:ByteBufferBackingArray:ERROR
          -Xep:CatchAndPrintStackTrace:ERROR
          -Xep:CatchFail:ERROR
          -Xep:CloseableProvides:ERROR
          -Xep:DateChecker:ERROR
          -Xep:DoubleCheckedLocking:ERROR
          -Xep:EmptyCatch:ERROR
          -Xep:EqualsUnsafeCast:ERROR
          -Xep:EqualsUsingHashCode:ERROR
          -Xep:FallThrough:ERROR
          -Xep:Finalize:ERROR
          -Xep:Finally:ERROR
          -Xep:FloatCast:ERROR
          -Xep:HidingField:ERROR
          -Xep:IdentityHashMapUsage:ERROR
          -Xep:ImmutableEnumChecker:ERROR
          -Xep:InconsistentCapitalization:ERROR
          -Xep:IncrementInForLoopAndHeader:ERROR
          -Xep:InputStreamSlowMultibyteRead:ERROR
          -Xep:IntLongMath:ERROR
          -Xep:JavaLangClash:ERROR
          -Xep:LockNotBeforeTry:ERROR
          -Xep:LogicalAssignment:ERROR
          -Xep:MissingOverride:ERROR
          -Xep:MixedMutabilityReturnType:ERROR
          -Xep:ModifyCollectionInEnhancedForLoop:ERROR
          -Xep:ModifiedButNotUsed:ERROR
          -Xep:NarrowingCompoundAssignment:ERROR
          -Xep:NonAtomicVolatileUpdate:ERROR
          -Xep:NonOverridingEquals:ERROR
          -Xep:NotJavadoc:ERROR
          -Xep:ObjectToString:ERROR
          -Xep:OperatorPrecedence:ERROR
          -Xep:OverrideThrowableToString:ERROR
          -Xep:ReferenceEquality:ERROR
          -Xep:ReturnFromVoid:ERROR
          -Xep:ShortCircuitBoolean:ERROR
          -Xep:StaticAssignmentInConstructor:ERROR
          -Xep:StaticGuardedByInstance:ERROR
          -Xep:StreamResourceLeak:ERROR
          -Xep:StringCaseLocaleUsage:ERROR
          -Xep:SynchronizeOnNonFinalField:ERROR
          -Xep:ThreadJoinLoop:ERROR
          -Xep:ThreadLocalUsage:ERROR
          -Xep:ThreadPriorityCheck:ERROR
          -Xep:ToStringReturnsNull:ERROR
          -Xep:TypeParameterShadowing:ERROR
          -Xep:UndefinedEquals:ERROR
          -Xep:UnnecessaryParentheses:ERROR
          -Xep:UnsafeFinalization:ERROR
          -Xep:UnsynchronizedOverridesSynchronized:ERROR
          -Xep:VariableNameSameAsType:ERROR
          -Xep:WaitNotInLoop:ERROR</quorate.errorprone.flags>
        <!-- Only in packages marked @NullMarked: the architecture test asks for the mark in each of ours. -->
        <quorate.nullaway.flags>-Xep:NullAway:ERROR
          -XepOpt:NullAway:OnlyNullMarked=true
          -XepOpt:NullAway:TreatGeneratedAsUnannotated=true
          -XepOpt:NullAway:CheckOptionalEmptiness=false</quorate.nullaway.flags>
      </properties>
    </profile>

    <!-- Source and Javadoc jars. The commands install, deploy and release of `samples/bin/dev` use it. -->
    <profile>
      <id>release</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-shade-plugin</artifactId>
              <configuration>
                <createSourcesJar>true</createSourcesJar>
                <shadeSourcesContent>true</shadeSourcesContent>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.4.0</version>
            <configuration>
              <archive>
                <manifestFile>${quorate.manifest}</manifestFile>
              </archive>
            </configuration>
            <executions>
              <execution>
                <id>sources</id>
                <!-- Before the shade plugin, which adds the sources of the shaded libraries. -->
                <phase>prepare-package</phase>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The long runs: full sizes, and the tests tagged "long". -->
    <profile>
      <id>long</id>
      <properties>
        <quorate.test.leakDetection>paranoid</quorate.test.leakDetection>
        <quorate.excludedTags>programs</quorate.excludedTags>
        <quorate.long>true</quorate.long>
        <quorate.test.heap>2g</quorate.test.heap>
        <quorate.test.timeout>6 h</quorate.test.timeout>
        <!-- 0 is for ever. -->
        <quorate.test.moduleTimeoutSeconds>0</quorate.test.moduleTimeoutSeconds>
      </properties>
    </profile>

    <!-- The tests that `verify` leaves out: slow ones, and those that need the programs in `.ci/run`. -->
    <profile>
      <id>tier2</id>
      <properties>
        <quorate.tags>programs | (slow &amp; !smoke)</quorate.tags>
        <quorate.excludedTags>long</quorate.excludedTags>
        <!-- The system tests take a quarter of an hour on two cores. Each test still has its own timeout. -->
        <quorate.test.moduleTimeoutSeconds>1800</quorate.test.moduleTimeoutSeconds>
      </properties>
    </profile>
  </profiles>
</project>
