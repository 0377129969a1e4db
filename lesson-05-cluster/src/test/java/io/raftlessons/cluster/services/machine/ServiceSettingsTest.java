package io.raftlessons.cluster.services.machine;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.wire.ChangeService;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a change of a service does to the settings of its handlers. */
class ServiceSettingsTest {
  private final Replica replica = new Replica();

  /** Whether the changes have the rules of 0.9. */
  private boolean keepsOptions = true;

  @Test
  void privateHandlerStaysPrivateWhenItsServiceIsClosedAndOpened() {
    register("dp_2", handler("price"), privateHandler("refund"));
    assertThat(privateAfter(true)).containsExactly("price", "refund");
    assertThat(privateAfter(false)).containsExactly("refund");
  }

  @Test
  void openingAPrivateServiceOpensOnlyTheHandlersWithoutAnOptionOfTheirOwn() {
    register("dp_2", handler("price").setIngressPrivate(true), privateHandler("refund"));
    assertThat(privateAfter(false)).containsExactly("refund");
  }

  @Test
  void privateHandlerThatVersion08HasRegisteredStaysPrivate() {
    register(
        "dp_2",
        handler("price").clearOwnIngressPrivate(),
        privateHandler("refund").clearOwnIngressPrivate());
    assertThat(privateAfter(true)).containsExactly("price", "refund");
    assertThat(privateAfter(false)).containsExactly("refund");
  }

  @Test
  void serviceThatVersion08HasClosedCanBeOpened() {
    register("dp_2", privateHandler("price").clearOwnIngressPrivate());
    assertThat(privateAfter(false)).isEmpty();
  }

  @Test
  void rulesOf08OpenAPrivateHandlerUntilTheNextChangeUnderLaterRules() {
    register("dp_2", handler("price"), privateHandler("refund"));
    keepsOptions = false;
    assertThat(privateAfter(false)).isEmpty();
    keepsOptions = true;
    assertThat(privateAfter(false)).containsExactly("refund");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dp_2", "dp_3"})
  void registrationRestoresTheSettingsOfTheCode(String deployment) {
    register("dp_2", handler("price"), privateHandler("refund"));
    privateAfter(true);
    register(deployment, handler("price"), privateHandler("refund"));
    assertThat(handlers()).extracting(Handler::getIngressPrivate).containsExactly(false, true);
  }

  @ParameterizedTest
  @CsvSource({"false, 1000", "true, 9000"})
  void retentionOfAServiceDoesNotReplaceThatOfAHandlerFrom09On(boolean hasRulesOf09, long own) {
    keepsOptions = hasRulesOf09;
    register(
        "dp_2",
        handler("price").setRetention(5_000),
        handler("refund").setRetention(9_000).setOwnRetention(true));
    change(ChangeService.newBuilder().setIdempotencyRetention(1_000));
    assertThat(handlers()).extracting(Handler::getRetention).containsExactly(1_000L, own);
  }

  private static Handler.Builder handler(String name) {
    return Handler.newBuilder().setName(name).setOwnIngressPrivate(false);
  }

  private static Handler.Builder privateHandler(String name) {
    return handler(name).setIngressPrivate(true).setOwnIngressPrivate(true);
  }

  private void register(String id, Handler.Builder... handlers) {
    Service.Builder till = Service.newBuilder().setName("Till");
    List.of(handlers).forEach(till::addHandlers);
    replica.register(Deployment.newBuilder().setId(id).addServices(till).build());
  }

  private void change(ChangeService.Builder change) {
    replica.apply(
        ServiceCommand.newBuilder()
            .setChangeService(change.setService("Till").setKeepsOptions(keepsOptions)));
  }

  /** Closes or opens the service, and returns the names of its private handlers. */
  private List<String> privateAfter(boolean closed) {
    change(ChangeService.newBuilder().setIngressPrivate(closed));
    return handlers().stream().filter(Handler::getIngressPrivate).map(Handler::getName).toList();
  }

  private List<Handler> handlers() {
    return requireNonNull(replica.machine.directory().services().get("Till"))
        .service()
        .getHandlersList();
  }
}
