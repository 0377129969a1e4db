package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlessons.cluster.services.ServiceCallException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which URIs may be registered. Nothing is resolved by name, and nothing is connected. */
class ServiceUriTest {
  @ParameterizedTest
  @CsvSource({
    "http://localhost:9080, http://localhost:9080",
    "http://localhost:9080/, http://localhost:9080",
    "' HTTP://Orders.Example:9080/v1// ', http://orders.example:9080/v1",
    "http://My_Service:9080/a_b/, http://my_service:9080/a_b",
    "http://shop_orders_1.shop_default, http://shop_orders_1.shop_default:80",
    "http://10.0.0.7, http://10.0.0.7:80",
    "https://orders.example, https://orders.example:443",
    "http://[::1]:9080/a%20b, http://[::1]:9080/a%20b"
  })
  void uriIsStoredInOneForm(String text, String stored) throws ServiceCallException {
    assertThat(ServiceUri.normalize(text)).isEqualTo(stored);
  }

  @ParameterizedTest
  @CsvSource({
    "'', must be like http://",
    "localhost:9080, must be like http://",
    "arn:aws:lambda:eu-central-1:1:function:f, must be like http://",
    "file:///etc/hosts, must be like http://",
    "http://user:secret@localhost:9080, no user name",
    "http://user_1@my_service:9080, no user name",
    "http://my_service:port, must have a host",
    "http://my_service:65536, port",
    "https://my_service, underscore",
    "http://-service:9080, begin or end with '-'",
    "http://s\u00e9rvice:9080, U+00E9",
    "http://my service:9080, the blank",
    "http://::1:9080, in brackets",
    "http:///path, must have a host",
    "http://localhost:9080/?a=b, must end with the path",
    "http://localhost:9080/#a, must end with the path",
    "http://local host:9080, the uri is invalid",
    "http://localhost:0, port",
    "http://localhost:65536, port"
  })
  void otherUrisAreRefusedWithTheReason(String text, String reason) {
    assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> ServiceUri.normalize(text))
        .withMessageContaining(reason)
        .satisfies(e -> assertThat(e.httpStatus()).isEqualTo(400));
  }

  @Test
  void veryLongUriIsRefused() {
    assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> ServiceUri.normalize("http://localhost/" + "a".repeat(1100)))
        .withMessageContaining("more than 1024 characters");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "169.254.169.254",
        "169.254.0.1",
        "::ffff:169.254.169.254",
        "fe80::1",
        "fd00:ec2::254",
        "0.0.0.0",
        "::",
        "224.0.0.1",
        "ff02::1"
      })
  void linkLocalAnyAndMulticastAddressesAreRefused(String literal) throws UnknownHostException {
    InetAddress address = InetAddress.getByName(literal);
    assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> ServiceUri.checkAddress(address))
        .withMessageContaining("services must not have the address");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1", "10.0.0.7", "192.168.1.2", "172.17.0.3", "fd12::5"})
  void addressesOfTheOwnNetworkAreAllowed(String literal) throws UnknownHostException {
    InetAddress address = InetAddress.getByName(literal);
    assertThatCode(() -> ServiceUri.checkAddress(address)).doesNotThrowAnyException();
  }
}
