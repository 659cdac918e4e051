<?xml version="1.0" encoding="UTF-8"?>
<!-- Not a module: lists the jars that samples/bin/dev application dubbo runs. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate</groupId>
  <artifactId>quorate-samples-dubbo</artifactId>
  <version>0.1.0-SNAPSHOT</version>

  <properties>
    <dubbo.version>3.3.6</dubbo.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.dubbo</groupId>
      <artifactId>dubbo</artifactId>
      <version>${dubbo.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.dubbo</groupId>
      <artifactId>dubbo-zookeeper-curator5-spring-boot-starter</artifactId>
      <version>${dubbo.version}</version>
    </dependency>
  </dependencies>
</project>
