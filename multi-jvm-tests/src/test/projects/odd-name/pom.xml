<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>acme</groupId><artifactId>projects</artifactId><version>1.0-SNAPSHOT</version></parent>
  <artifactId>odd-name</artifactId>
  <description>A module that falls back to a class path because of a library's name.</description>

  <dependencies>
    <dependency><groupId>acme</groupId><artifactId>text-default</artifactId><version>1.0-SNAPSHOT</version><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId></plugin>
    </plugins>
  </build>
</project>
