<component name="ProjectRunConfigurationManager">
  <configuration default="false" name="Steps of lesson 2" type="JUnit" factoryName="JUnit">
    <module name="lesson-02-replication" />
    <option name="MAIN_CLASS_NAME" value="io.raftlessons.ownraft.lesson2.OwnStepsTest" />
    <option name="TEST_OBJECT" value="class" />
    <option name="VM_PARAMETERS" value="-ea" />
    <option name="WORKING_DIRECTORY" value="$PROJECT_DIR$/lesson-02-replication" />
    <method v="2">
      <option name="Make" enabled="true" />
    </method>
  </configuration>
</component>
