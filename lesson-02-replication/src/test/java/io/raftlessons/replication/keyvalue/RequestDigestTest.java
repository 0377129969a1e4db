package io.raftlessons.replication.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import io.raftlessons.replication.keyvalue.wire.Request;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * All versions of the program must agree on whether an idempotency key was used for the same
 * request.
 */
class RequestDigestTest {
  /** A put with the unknown field 6, which a newer server may have set. */
  private static final String NEWER_PUT = "5a060a016b1201313007";

  private final RequestDigest digest = new RequestDigest();

  /** Commands and the digests that the first release stores for them in its snapshots. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "get, 120e08011001180122016952030a016b,"
        + " 16c919d1975da56945a9ea448846622ee6f7baa097d72f38b48839e1fd4439f6",
    "put, 12150801100118012201695a0a0a016b12055b312c325d,"
        + " 81815a0760d209d67703f3bac7b97771532c7f17a839e00de6e24bf81246ab76",
    "delete, 120e08011001180122016962030a016b,"
        + " b4aef92258595a18d83bb671e37f3694abf9b0ca70bb5addc191bdf4f18948be",
    "compareAndSet, 12130801100118012201696a080a016b12001a0131,"
        + " 2440c823af4da58587a0cb8a51e322a566ea88f53bb2ea6f1bb2743e5d9778dd",
    "append, 121108011001180122016972060a016c120131,"
        + " 0d91fb7b4194c10956504421cd81f676c1b7e2de68b9c2cf2eb880aa9ea6778b",
    "add, 12190801100118012201697a0e0a016e10ffffffffffffffffff01,"
        + " ed788d3e87d3ee0c04ae032790865ddef64d4ccbfd6a99988b86e7bb2c2c276b",
    "greet, 12130801100118012201698201070a05576f726c64,"
        + " 0c9ff4b633493c38a19387d2ffcd0bc98f396a1c95520e10acd9bcdfefb33814",
    "newer request, 121b0801100118012201695a060a016b12013128054809880111c00228,"
        + " a50cb940bf7724cb2fe2ca0f634ea5d55837845e7d2d4a572f5ae4412a52f9da",
    "newer operation, 12170801100118012201695a0a0a016b120131180338072805,"
        + " 2b3369bb9c4811f5b7eb8dee623d0898f54f16c1620671cac478d600155e023b"
  })
  void digestEqualsThatOfTheFirstRelease(String name, String command, String expected)
      throws Exception {
    Request request = KeyValueCommand.parseFrom(HexFormat.of().parseHex(command)).getRequest();
    assertThat(HexFormat.of().formatHex(digest.of(request.toByteString()).toByteArray()))
        .isEqualTo(expected);
  }

  @Test
  void serverThatKnowsMoreFieldsComputesTheSameDigest() throws Exception {
    ByteString written = ByteString.fromHex(NEWER_PUT);
    ByteString older = Request.parseFrom(written).toByteString();
    ByteString newer = DynamicMessage.parseFrom(newerRequest(), written).toByteString();
    assertThat(newer).as("a new field comes before the operation").isNotEqualTo(older);
    assertThat(digest.of(newer)).isEqualTo(digest.of(older));
  }

  /** The schema of a later release, whose Request has a field 6. */
  private static Descriptor newerRequest() throws Exception {
    FileDescriptorProto.Builder file = Request.getDescriptor().getFile().toProto().toBuilder();
    for (DescriptorProto.Builder message : file.getMessageTypeBuilderList()) {
      if (message.getName().equals("Request")) {
        message.addField(
            FieldDescriptorProto.newBuilder()
                .setName("priority")
                .setNumber(6)
                .setType(FieldDescriptorProto.Type.TYPE_INT32)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL));
      }
    }
    return FileDescriptor.buildFrom(file.build(), new FileDescriptor[0])
        .findMessageTypeByName("Request");
  }
}
