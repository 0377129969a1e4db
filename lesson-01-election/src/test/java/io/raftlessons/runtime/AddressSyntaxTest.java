package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a malformed address is explained. Nothing is resolved, and nothing is connected. */
class AddressSyntaxTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          raft_1:7001     | the underscore '_'
          "raft-1:7001 "  | the blank ' '
          raft-1:7001/    | the character '/'
          r\u00e4ft:7001  | (U+00E4)
          raft\u200b:7001 | (U+200B)
          -raft:7001      | begin or end with '-'
          raft-.net:7001  | begin or end with '-'
          raft..net:7001  | each '.'
          raft.1a:7001    | must begin with a letter
          10.0.0.256:7001 | four numbers
          ::1:7001        | write IPv6 in brackets
          [1::2::3]:7001  | valid IPv6 address
          [raft]:7001     | only an IPv6 address
          [::1]           | the port is missing
          raft-1          | the port is missing
          :7001           | the host is missing
          raft-1:0        | from 1 to 65535
          raft-1:65536    | from 1 to 65535
          raft-1:07001    | leading zero
          """)
  void malformedAddressIsRefusedWithItsFault(String address, String fault) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Address.parse(address))
        .withMessageContainingAll(address, fault);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TcpOptions.builder("a", 1).advertisedAddress(address).build())
        .withMessageContainingAll("advertisedAddress", fault);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"raft-1.:1", "1raft:65535", "1.raft.net:1", "[::1]:1", "[fe80::1%eth0]:1"})
  void unusualButValidAddressIsAccepted(String address) {
    assertThat(Address.parse(address)).hasToString(address);
    assertThat(AddressSyntax.addressProblem(address)).isEmpty();
    assertThat(AddressSyntax.urlProblem("https://" + address + "/")).isEmpty();
  }
}
