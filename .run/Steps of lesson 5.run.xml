<component name="ProjectRunConfigurationManager">
  <configuration default="false" name="Steps of lesson 5" type="JUnit" factoryName="JUnit">
    <module name="lesson-05-cluster" />
    <option name="MAIN_CLASS_NAME" value="io.raftlessons.ownraft.lesson5.OwnStepsTest" />
    <option name="TEST_OBJECT" value="class" />
    <option name="VM_PARAMETERS" value="-ea" />
    <option name="WORKING_DIRECTORY" value="$PROJECT_DIR$/lesson-05-cluster" />
    <method v="2">
      <option name="Make" enabled="true" />
    </method>
  </configuration>
</component>
