<?xml version="1.0" encoding="UTF-8"?>
<!-- Not a module: lists the jars that samples/bin/dev application solr runs. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate</groupId>
  <artifactId>quorate-samples-solr</artifactId>
  <version>0.1.0-SNAPSHOT</version>

  <properties>
    <solr.version>9.10.1</solr.version>
  </properties>

  <dependencies>
    <!-- Comes first, because a dependency of solr-core would bring Jetty 9. -->
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-servlet</artifactId>
      <version>10.0.26</version>
    </dependency>
    <dependency>
      <groupId>org.apache.solr</groupId>
      <artifactId>solr-core</artifactId>
      <version>${solr.version}</version>
    </dependency>
  </dependencies>
</project>
