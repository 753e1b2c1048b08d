<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mycelium</groupId>
    <artifactId>mycelium</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>image-tools</artifactId>
  <version>0.1.1</version>
  <name>Mycelium :: image-tools</name>
  <description>Unpacks container images and conda environments.</description>

  <properties>
    <commons-compress.version>1.28.0</commons-compress.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-lang3.version>3.22.0</commons-lang3.version>
  </properties>

  <dependencies>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
    <dependency>
      <groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons-compress.version}</version>
      <exclusions>
        <exclusion><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></exclusion>
        <exclusion><groupId>commons-io</groupId><artifactId>commons-io</artifactId></exclusion>
        <exclusion><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons-lang3.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The kit prepares only Java components, and this one is a program. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/bundle"/>
                <copy todir="${project.build.directory}/bundle">
                  <fileset dir="${project.basedir}/src/main/bundle"/>
                  <filterchain><expandproperties/></filterchain>
                </copy>
                <copy todir="${project.build.directory}/bundle/content/lib" flatten="true">
                  <file file="${project.build.directory}/${project.build.finalName}.jar"/>
                  <file file="${commons-io:commons-io:jar}"/>
                  <file file="${org.apache.commons:commons-compress:jar}"/>
                  <file file="${org.apache.commons:commons-lang3:jar}"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
