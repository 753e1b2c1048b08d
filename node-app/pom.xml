<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mycelium</groupId>
    <artifactId>mycelium</artifactId>
    <version>0.5.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>node-app</artifactId>
  <name>Mycelium :: node-app</name>
  <description>The program: the main class, the wiring of a node, its HTTP server and dashboard.</description>

  <properties>
    <test.jvm.unit-compiler>${test.jvm.c1}</test.jvm.unit-compiler>
    <!-- As a node runs: the API is a module of the boot layer, everything else a class path. -->
    <test.jvm.modules>--module-path "${project.basedir}/../component-api/target/classes" --add-modules io.mycelium.api</test.jvm.modules>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>actors</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>cluster-config</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-runtime</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>distribution</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>persistence</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>distribution</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>persistence</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>audit</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>advanced-consensus</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>distributed-ram</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>empty</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>image-tools</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>network-services</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>pipelines</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>security-services</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>storage-management</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>text-search</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>vm-manager</artifactId><type>pom</type></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/mycelium/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>org.bouncycastle,info.picocli</excludeGroupIds>
              <outputDirectory>${project.build.directory}/mycelium/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>original-jars</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>org.bouncycastle,info.picocli</includeGroupIds>
              <outputDirectory>${project.build.directory}/originals</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- A signed jar costs each start its check and takes no part in the start-up cache. The build has compared
           the jar with the registry's digest; whoever could change it afterwards could also remove its signature. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>without-signatures</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <macrodef name="unsign">
                  <attribute name="jar"/>
                  <sequential>
                    <jar destfile="${project.build.directory}/mycelium/lib/@{jar}-${bouncycastle.version}.jar"
                      modificationtime="${project.build.outputTimestamp}">
                      <zipfileset src="${project.build.directory}/originals/@{jar}-${bouncycastle.version}.jar"
                        excludes="META-INF/*.SF,META-INF/*.RSA,META-INF/MANIFEST.MF"/>
                      <manifest><attribute name="Multi-Release" value="true"/></manifest>
                    </jar>
                  </sequential>
                </macrodef>
                <unsign jar="bcpkix-jdk18on"/>
                <unsign jar="bcprov-jdk18on"/>
                <unsign jar="bcutil-jdk18on"/>
              </target>
            </configuration>
          </execution>
          <!-- Picocli's class files are too old for the start-up cache. -->
          <execution>
            <id>with-stack-maps</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="unpacked" value="${project.build.directory}/picocli-${picocli.version}"/>
                <unzip src="${project.build.directory}/originals/picocli-${picocli.version}.jar" dest="${unpacked}"/>
                <exec executable="${java.home}/bin/java" failonerror="true">
                  <arg line="-XX:TieredStopAtLevel=1 -cp"/>
                  <arg file="${unpacked}"/>
                  <arg file="${project.basedir}/src/build/AddStackMaps.java"/>
                  <arg file="${unpacked}/picocli"/>
                </exec>
                <jar destfile="${project.build.directory}/mycelium/lib/picocli-${picocli.version}.jar" basedir="${unpacked}"
                  manifest="${unpacked}/META-INF/MANIFEST.MF" modificationtime="${project.build.outputTimestamp}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
