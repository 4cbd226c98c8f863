    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>{module}</artifactId>
      <version>${project.version}</version>
    </dependency>
