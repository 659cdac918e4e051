<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quorate-all</artifactId>
  <name>Quorate all</name>
  <description>Client and recipes in one jar, with Netty, protobuf, SnakeYAML and Java Diff Utils inside under names of their own.</description>

  <properties>
    <quorate.module>io.quorate</quorate.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-recipes</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Else the next build would begin with the jar that the last one filled. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <includes>
              <include>io.quorate:*</include>
              <include>io.netty:*</include>
              <include>com.google.protobuf:*</include>
              <include>org.yaml:snakeyaml</include>
              <include>io.github.java-diff-utils:java-diff-utils</include>
            </includes>
          </artifactSet>
          <!-- What is not inside stays a dependency: the application's versions of it are the ones used. -->
          <promoteTransitiveDependencies>true</promoteTransitiveDependencies>
        </configuration>
      </plugin>
      <!-- After the shade plugin, which drops module descriptors. -->
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>1.3.0.Final</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <module>
                <moduleInfoFile>src/main/module/module-info.java</moduleInfoFile>
              </module>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- The jars that an application gets beside this one, for ModulePathTest. -->
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.quorate,io.netty,com.google.protobuf,org.yaml</excludeGroupIds>
              <outputFile>${project.build.directory}/libraries.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <ignoredUnusedDeclaredDependencies combine.children="append">
            <!-- This module packages it. -->
            <ignore>*:quorate-recipes</ignore>
            <!-- For Javadoc. -->
            <ignore>*:shedlock-core</ignore>
            <ignore>*:grpc-api</ignore>
            <ignore>*:spring-security-crypto</ignore>
          </ignoredUnusedDeclaredDependencies>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <dependencies>
        <!-- Javadoc reads the sources of the recipes, whose optional dependencies are not inherited. -->
        <dependency>
          <groupId>net.javacrumbs.shedlock</groupId>
          <artifactId>shedlock-core</artifactId>
          <version>${shedlock.version}</version>
          <scope>provided</scope>
        </dependency>
        <dependency>
          <groupId>io.grpc</groupId>
          <artifactId>grpc-api</artifactId>
          <version>${grpc.version}</version>
          <scope>provided</scope>
        </dependency>
        <dependency>
          <groupId>org.springframework.security</groupId>
          <artifactId>spring-security-crypto</artifactId>
          <scope>provided</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourcepath>../recipes/src/main/java:../../core-client/client/src/main/java</sourcepath>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
