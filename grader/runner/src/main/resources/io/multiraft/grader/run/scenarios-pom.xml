<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Lets an IDE compile and run your own scenarios; see docs/testing.md. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.multiraft</groupId>
    <artifactId>multi-raft-labs</artifactId>
    <version>{version}</version>
  </parent>
  <artifactId>scenarios</artifactId>
  <name>Your scenarios</name>

  <properties>
    <repository>${project.basedir}/..</repository>
  </properties>

  <dependencies>
{dependencies}
  </dependencies>
</project>
