<?xml version="1.0" encoding="UTF-8"?>
<!--
  The applications of `samples/bin/dev traffic`; see docs/failed-calls.md. They know no registry.
  Each run adds Quorate's starter or the module eureka-client to their class paths.
  The module vets is the application of `samples/bin/dev rollouts`.
  The modules ledger and gateway belong to `samples/bin/dev evidence`.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>traffic</groupId>
  <artifactId>traffic</artifactId>
  <version>1.0</version>
  <packaging>pom</packaging>

  <modules>
    <module>pay</module>
    <module>vets</module>
    <module>ledger</module>
    <module>gateway</module>
    <module>caller</module>
    <module>eureka-client</module>
    <module>eureka-server</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <spring-boot.version>4.2.1</spring-boot.version>
    <spring-cloud.version>5.1.0</spring-cloud.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
