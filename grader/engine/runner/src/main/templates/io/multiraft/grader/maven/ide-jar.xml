    <dependency>
      <groupId>io.multiraft.jars</groupId>
      <artifactId>{jar}</artifactId>
      <version>1</version>
      <scope>system</scope>
      <systemPath>${libraries}/{jar}</systemPath>
    </dependency>
