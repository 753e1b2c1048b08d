<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>acme</groupId>
  <artifactId>projects</artifactId>
  <version>1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <description>Components with libraries. LibrariesEndToEnd builds and runs a copy.</description>

  <modules>
    <module>text-default</module>
    <module>odd-name</module>
    <module>database</module>
    <module>rpc</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><version>0.1.4</version><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId><version>0.1.4</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>6.1.3</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- Not src/main/java: the rules for the main sources of Mycelium do not apply to these. -->
    <sourceDirectory>src/java</sourceDirectory>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration><argLine>-XX:SoftRefLRUPolicyMSPerMB=1</argLine></configuration>
        </plugin>
        <plugin>
          <groupId>io.mycelium</groupId>
          <artifactId>component-kit</artifactId>
          <version>0.1.4</version>
          <executions><execution><goals><goal>bundle</goal></goals></execution></executions>
          <configuration><mainClass>acme.Main</mainClass></configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
