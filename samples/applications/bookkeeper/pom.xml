<?xml version="1.0" encoding="UTF-8"?>
<!-- Not a module: lists the jars that samples/bin/dev application bookkeeper runs. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate</groupId>
  <artifactId>quorate-samples-bookkeeper</artifactId>
  <version>0.1.0-SNAPSHOT</version>

  <properties>
    <bookkeeper.version>4.18.2</bookkeeper.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.bookkeeper</groupId>
      <artifactId>bookkeeper-server</artifactId>
      <version>${bookkeeper.version}</version>
    </dependency>
  </dependencies>
</project>
