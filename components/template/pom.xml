<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>acme</groupId>
  <artifactId>hello</artifactId>
  <version>1.0.0</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>component-api</artifactId>
      <version>0.1.4</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>6.1.3</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>component-kit</artifactId>
      <version>0.1.4</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <argLine>-XX:SoftRefLRUPolicyMSPerMB=1</argLine>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.mycelium</groupId>
        <artifactId>component-kit</artifactId>
        <version>0.1.4</version>
        <executions>
          <execution>
            <goals><goal>bundle</goal></goals>
          </execution>
        </executions>
        <configuration>
          <mainClass>acme.hello.Hello</mainClass>
          <retention>15m</retention>
          <memory>1 MiB</memory>
          <operations>
            <greet>Greets a name and says how often it was greeted.</greet>
            <countdown>Counts down to 0, or until it is cancelled.</countdown>
          </operations>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
