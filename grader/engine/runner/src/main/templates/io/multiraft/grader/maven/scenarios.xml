<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Lets your IDE and Maven run your scenarios; see docs/testing.md. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.multiraft</groupId>
  <artifactId>scenarios</artifactId>
  <version>@project.version@</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <grader.jar>${project.basedir}/../{grader-jar}</grader.jar>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>@junit.version@</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <!-- Maven uses the grader where it is, so no mirror and no cache is involved. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>@compiler-plugin.version@</version>
        <configuration>
          <compilerArgs>
            <arg>--class-path</arg>
            <arg>${grader.jar}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>@surefire.version@</version>
        <configuration>
          <additionalClasspathElements>
            <element>${grader.jar}</element>
          </additionalClasspathElements>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <!-- An IDE knows only dependencies, and finds this one among the modules of the project. -->
  <profiles>
    <profile>
      <id>vs-code-and-eclipse</id>
      <activation><property><name>m2e.version</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>io.multiraft</groupId>
          <artifactId>grader</artifactId>
          <version>@project.version@</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>intellij</id>
      <activation><property><name>idea.maven.embedder.version</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>io.multiraft</groupId>
          <artifactId>grader</artifactId>
          <version>@project.version@</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
