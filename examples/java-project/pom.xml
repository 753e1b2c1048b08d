<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>java-project</artifactId>
  <version>1.0.0</version>
  <packaging>pom</packaging>

  <modules>
    <module>contract</module>
    <module>renderer</module>
    <module>titles</module>
    <module>application</module>
    <module>fleet-tests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <mycelium.version>0.5.0</mycelium.version>
    <mycelium.kit.version>0.1.4</mycelium.kit.version>
    <!-- Where Mycelium's archives are unpacked; -Dmycelium.home=FOLDER overrides it. -->
    <mycelium.home>/opt/mycelium-${mycelium.version}</mycelium.home>
  </properties>

  <repositories>
    <repository><id>mycelium</id><url>file://${mycelium.home}/repository</url></repository>
  </repositories>
  <pluginRepositories>
    <pluginRepository><id>mycelium</id><url>file://${mycelium.home}/repository</url></pluginRepository>
  </pluginRepositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.mycelium</groupId>
        <artifactId>mycelium-bom</artifactId>
        <version>${mycelium.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>example</groupId><artifactId>contract</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>6.1.3</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <!-- Lets the harness see an unload at once. -->
          <configuration><argLine>-XX:SoftRefLRUPolicyMSPerMB=1</argLine></configuration>
        </plugin>
        <plugin>
          <groupId>io.mycelium</groupId>
          <artifactId>component-kit</artifactId>
          <version>${mycelium.kit.version}</version>
          <executions><execution><goals><goal>bundle</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
