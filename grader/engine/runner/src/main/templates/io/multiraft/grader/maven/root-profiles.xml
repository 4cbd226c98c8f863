
  <!-- Only an IDE reads this module, which shows it the jars of the grader. -->
  <profiles>
    <profile>
      <id>vs-code-and-eclipse</id>
      <activation><property><name>m2e.version</name></property></activation>
      <modules><module>grader/ide</module></modules>
    </profile>
    <profile>
      <id>intellij</id>
      <activation><property><name>idea.maven.embedder.version</name></property></activation>
      <modules><module>grader/ide</module></modules>
    </profile>
  </profiles>
