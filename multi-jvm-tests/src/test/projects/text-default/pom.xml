<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>acme</groupId><artifactId>projects</artifactId><version>1.0-SNAPSHOT</version></parent>
  <artifactId>text-default</artifactId>
  <description>A library whose file name gives no module name, and which can end the JVM.</description>
</project>
