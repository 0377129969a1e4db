package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import io.raftlessons.cluster.services.wire.Service;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reading manifests: one of a real SDK, and wrong ones. */
class ManifestTest {
  private static Deployment.Builder read(String text) throws ServiceCallException {
    return Manifest.read(text.getBytes(StandardCharsets.UTF_8), ProtocolVersion.V7);
  }

  private static String with(String services) {
    return "{'minProtocolVersion':5,'maxProtocolVersion':7,'services':[%s]}"
        .formatted(services)
        .replace('\'', '"');
  }

  @Test
  void manifestOfTheTypeScriptSdkIsRead() throws IOException, ServiceCallException {
    Deployment.Builder deployment;
    try (InputStream manifest =
        Objects.requireNonNull(getClass().getResourceAsStream("/services/manifest.json"))) {
      deployment = Manifest.read(manifest.readAllBytes(), ProtocolVersion.V7);
    }

    assertThat(deployment.getMinProtocolVersion()).isEqualTo(5);
    assertThat(deployment.getMaxProtocolVersion()).isEqualTo(7);
    assertThat(deployment.getServicesList())
        .extracting(Service::getName, Service::getType, Service::getHandlersCount)
        .containsExactly(
            tuple("Greeter", Service.Type.SERVICE, 9),
            tuple("Counter", Service.Type.VIRTUAL_OBJECT, 3),
            tuple("Signup", Service.Type.WORKFLOW, 2));
    assertThat(deployment.getServices(1).getHandlersList())
        .extracting(Handler::getName, Handler::getType)
        .containsExactly(
            tuple("add", Handler.Type.EXCLUSIVE),
            tuple("twice", Handler.Type.EXCLUSIVE),
            tuple("get", Handler.Type.SHARED));
    assertThat(deployment.getServices(2).getHandlers(0).getType()).isEqualTo(Handler.Type.WORKFLOW);
    assertThat(deployment.getServices(0).getHandlers(0).getOutputContentType())
        .isEqualTo("application/json");
  }

  @Test
  void emptyOutputHasAContentTypeOnlyIfTheHandlerAsksForIt() {
    String handlers = "{'name':'a','output':{'setContentTypeIfEmpty':true}},{'name':'b'}";
    Service service =
        read(with("{'name':'A','ty':'SERVICE','handlers':[" + handlers + "]}")).getServices(0);

    assertThat(service.getHandlersList())
        .extracting(Handler::getEmptyOutputHasType)
        .containsExactly(true, false);
  }

  @Test
  void settingsOfAHandlerReplaceThoseOfItsService() throws ServiceCallException {
    Service service =
        read(with(
                "{'name':'A','ty':'SERVICE','inactivityTimeout':1000,'retryPolicyMaxAttempts':3,"
                    + "'retryPolicyOnMaxAttempts':'KILL','handlers':["
                    + "{'name':'a'},{'name':'b','inactivityTimeout':2000,'abortTimeout':9,"
                    + "'retryPolicyOnMaxAttempts':'PAUSE'}]}"))
            .getServices(0);

    assertThat(service.getHandlers(0).getInactivityTimeout()).isEqualTo(1000);
    assertThat(service.getHandlers(0).getAbortTimeout()).isZero();
    assertThat(service.getHandlers(0).getRetryPolicy())
        .isEqualTo(RetryPolicy.newBuilder().setMaxAttempts(3).setKill(true).build());
    assertThat(service.getHandlers(1).getInactivityTimeout()).isEqualTo(2000);
    assertThat(service.getHandlers(1).getAbortTimeout()).isEqualTo(9);
    assertThat(service.getHandlers(1).getRetryPolicy().getKill()).isFalse();
  }

  @Test
  void accessAndRetentionAreRead() throws ServiceCallException {
    Service service =
        read(with(
                "{'name':'A','ty':'WORKFLOW','ingressPrivate':true,'idempotencyRetention':5000,"
                    + "'handlers':[{'name':'run','ty':'WORKFLOW','workflowCompletionRetention':9000},"
                    + "{'name':'b','ty':'SHARED','ingressPrivate':false}]}"))
            .getServices(0);

    assertThat(service.getHandlersList())
        .extracting(Handler::getIngressPrivate, Handler::getRetention)
        .containsExactly(tuple(true, 9000L), tuple(false, 5000L));
  }

  @Test
  void handlerRecordsItsOwnOptionsAndNullIsNoOption() throws ServiceCallException {
    Service service =
        read(with(
                "{'name':'A','ty':'SERVICE','ingressPrivate':true,'idempotencyRetention':5000,"
                    + "'handlers':[{'name':'a','ingressPrivate':true,'idempotencyRetention':9000},"
                    + "{'name':'b','ingressPrivate':null,'idempotencyRetention':null}]}"))
            .getServices(0);

    assertThat(service.getHandlersList())
        .allMatch(Handler::hasOwnIngressPrivate)
        .extracting(
            Handler::getIngressPrivate,
            Handler::getOwnIngressPrivate,
            Handler::getRetention,
            Handler::getOwnRetention)
        .containsExactly(tuple(true, true, 9000L, true), tuple(true, false, 5000L, false));
  }

  @Test
  void zeroAttemptsMeanNoRetryAndNotTheDefault() throws ServiceCallException {
    Service service =
        read(with(
                "{'name':'A','ty':'SERVICE','retryPolicyMaxAttempts':0,'handlers':[{'name':'a'}]}"))
            .getServices(0);
    assertThat(service.getHandlers(0).getRetryPolicy().getMaxAttempts()).isEqualTo(1);
  }

  @Test
  void timeoutOfZeroIsNotTheDefault() throws ServiceCallException {
    Service service =
        read(with("{'name':'A','ty':'SERVICE','inactivityTimeout':0,'handlers':[{'name':'a'}]}"))
            .getServices(0);
    assertThat(service.getHandlers(0).getInactivityTimeout()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"5, 6, V7, 0", "6, 6, V7, 0", "5, 7, V7, 7", "7, 8, V7, 7", "5, 7, V6, 0"})
  void newestVersionThatServiceAndClusterSpeakIsStored(
      int lowest, int highest, ProtocolVersion newest, int stored) {
    assertThat(Manifest.read(speaking(lowest, highest), newest).getProtocolVersion())
        .isEqualTo(stored);
  }

  @ParameterizedTest
  @CsvSource({"1, 5, V7", "8, 9, V7", "7, 8, V6"})
  void serviceWithoutACommonVersionIsRefused(int lowest, int highest, ProtocolVersion newest) {
    assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> Manifest.read(speaking(lowest, highest), newest))
        .withMessageContaining("versions %s to %s", lowest, highest)
        .withMessageContaining("This cluster speaks 6")
        .satisfies(e -> assertThat(e.httpStatus()).isEqualTo(400));
  }

  private static byte[] speaking(int lowest, int highest) {
    return String.format(
            Locale.ROOT,
            "{\"minProtocolVersion\":%d,\"maxProtocolVersion\":%d,\"services\":[{\"name\":\"A\",\"ty\":\"SERVICE\"}]}",
            lowest,
            highest)
        .getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "                                                          | contains no service",
        "{'name':'A','ty':'SERVICE'},{'name':'A','ty':'SERVICE'}   | the service A twice",
        "{'name':'A','ty':'QUEUE'}                                 | unknown type for the service"
            + " A",
        "{'name':'A'}                                              | unknown type for the service"
            + " A",
        "{'name':'A/b','ty':'SERVICE'}                             | invalid name",
        "{'ty':'SERVICE'}                                          | invalid name",
        "{'name':'A','ty':'SERVICE','handlers':[{'name':''}]}      | invalid name",
        "{'name':'A','ty':'SERVICE','handlers':[{'name':'a'},{'name':'a'}]} | the handler a twice",
        "{'name':'A','ty':'SERVICE','abortTimeout':-1,'handlers':[{'name':'a'}]} | a negative time",
        "7                                                         | invalid name"
      })
  void damagedManifestIsRefusedWithTheReason(String services, String reason) {
    assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> read(with(services == null ? "" : services)))
        .withMessageContaining(reason)
        .satisfies(e -> assertThat(e.httpStatus()).isEqualTo(502));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "<html>         | is not JSON",
        "{\"services\":  | is not JSON",
        "``             | is not a JSON object",
        "[]             | is not a JSON object"
      })
  void textThatIsNoJsonObjectIsRefused(String text, String reason) {
    assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> read(text))
        .withMessageContaining("the manifest of the service " + reason)
        .satisfies(e -> assertThat(e.httpStatus()).isEqualTo(502));
  }

  @Test
  void namesMayBeginWithAnUnderscore() {
    Service service =
        read(with("{'name':'_internal','ty':'SERVICE','handlers':[{'name':'_tick'}]}"))
            .getServices(0);
    assertThat(service.getName()).isEqualTo("_internal");
    assertThat(service.getHandlers(0).getName()).isEqualTo("_tick");
  }

  @Test
  void refusalOfANameShowsTheNameAndTheRule() {
    assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> read(with("{'name':'A','ty':'SERVICE','handlers':[{'name':'$pay'}]}")))
        .withMessageContainingAll("'$pay'", "128");
  }
}
