<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>acme</groupId><artifactId>projects</artifactId><version>1.0-SNAPSHOT</version></parent>
  <artifactId>rpc</artifactId>
  <description>No module-info.java, split packages, and threads of Netty.</description>

  <dependencies>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>1.86.0</version></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>1.86.0</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId></plugin>
    </plugins>
  </build>
</project>
