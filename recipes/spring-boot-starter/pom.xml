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

  <artifactId>quorate-spring-boot-starter</artifactId>
  <name>Quorate Spring Boot starter</name>
  <description>The one dependency of a Spring Boot application. Holds no classes.</description>

  <properties>
    <quorate.module>io.quorate.spring.starter</quorate.module>
    <!-- This module compiles its tests in the phase package. -->
    <quorate.analysisPhase>verify</quorate.analysisPhase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-spring-boot-autoconfigure</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-all</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-test-kit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The test is of the jars that users take, so it waits until there are any. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <phase>package</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
        <configuration>
          <classpathDependencyExcludes>
            <!-- Users don't get these; within one build Maven still goes by what quorate-all was made from. -->
            <classpathDependencyExclude>io.quorate:quorate-recipes</classpathDependencyExclude>
            <classpathDependencyExclude>io.quorate:quorate-client</classpathDependencyExclude>
            <classpathDependencyExclude>io.quorate:quorate-server</classpathDependencyExclude>
            <classpathDependencyExclude>io.quorate:quorate-zookeeper</classpathDependencyExclude>
            <classpathDependencyExclude>io.quorate:quorate-http</classpathDependencyExclude>
            <classpathDependencyExclude>io.quorate:quorate-dns</classpathDependencyExclude>
            <classpathDependencyExclude>io.quorate:quorate-embedded</classpathDependencyExclude>
            <classpathDependencyExclude>io.netty:*</classpathDependencyExclude>
            <classpathDependencyExclude>com.google.protobuf:*</classpathDependencyExclude>
          </classpathDependencyExcludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration>
          <ignoredUnusedDeclaredDependencies combine.children="append">
            <!-- The starter exists to bring these. -->
            <ignore>*:quorate-spring-boot-autoconfigure</ignore>
            <ignore>*:quorate-all</ignore>
          </ignoredUnusedDeclaredDependencies>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <!-- Maven Central requires these two jars, even without classes. -->
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>sources</classifier>
                </configuration>
              </execution>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
