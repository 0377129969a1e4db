package io.raftlessons.substitutes.com.google.protobuf;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Map;

/** Omits the options of fields, which protobuf reads by reflection. The servers set no options. */
class DescriptorProtos$FieldOptionsMethods {
  public Map<FieldDescriptor, Object> getAllFields() {
    return Map.of();
  }
}
