<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- The archive for instructors and readers: this repository, with the compiled grader in place of its sources. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>package</id>
  <formats>
    <format>zip</format>
  </formats>
  <files>
    <file>
      <source>${project.build.directory}/grader.jar</source>
      <outputDirectory>grader</outputDirectory>
    </file>
    <file>
      <source>${project.build.directory}/classes.txt</source>
      <outputDirectory>grader</outputDirectory>
    </file>
    <file>
      <source>${project.basedir}/../lab</source>
      <fileMode>0755</fileMode>
      <lineEnding>unix</lineEnding>
    </file>
  </files>
  <dependencySets>
    <dependencySet>
      <outputDirectory>grader/lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
    </dependencySet>
  </dependencySets>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/..</directory>
      <outputDirectory />
      <!-- The default would leave out .gitignore and .gitattributes, which the students' repository gets. -->
      <useDefaultExcludes>false</useDefaultExcludes>
      <includes>
        <include>*.md</include>
        <include>LICENSE</include>
        <include>lab.cmd</include>
        <include>pom.xml</include>
        <include>.editorconfig</include>
        <include>.gitattributes</include>
        <include>.gitignore</include>
        <include>.run/*.xml</include>
        <include>.vscode/launch.json</include>
        <include>.vscode/tasks.json</include>
        <include>docs/**</include>
        <include>lab?-*/README.md</include>
        <include>lab?-*/pom.xml</include>
        <include>lab?-*/skeleton.sha256</include>
        <include>lab?-*/src/main/**</include>
        <include>solutions/src/main/**</include>
        <include>grader/points.properties</include>
        <include>grader/src/test/mutants/**</include>
        <include>grader/src/test/variants/**</include>
      </includes>
    </fileSet>
  </fileSets>
</assembly>
