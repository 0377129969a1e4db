package io.raftlessons.cluster.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Tests that the modules exist which the AWS SDK loads by name to find credentials. No test sends a
 * request, because the token that each of them needs is missing.
 */
class CredentialSourcesTest {
  /** Without these, the SDK would ask the metadata address of a cloud for the region. */
  private static final Map<String, String> OFFLINE =
      Map.of(
          "aws.region", "us-east-1",
          "aws.disableEc2Metadata", "true",
          "aws.endpointUrlSts", "http://127.0.0.1:1");

  @BeforeEach
  void stayOffline() {
    OFFLINE.forEach(System::setProperty);
  }

  @AfterEach
  void restoreProperties() {
    OFFLINE.keySet().forEach(System::clearProperty);
  }

  @Test
  void roleOfAKubernetesServiceAccountIsSupported(@TempDir Path directory) {
    assertThatThrownBy(
            () ->
                WebIdentityTokenFileCredentialsProvider.builder()
                    .roleArn("arn:aws:iam::123456789012:role/raft")
                    .webIdentityTokenFile(directory.resolve("token"))
                    .build()
                    .resolveCredentials())
        .hasMessageContaining(directory.toString());
  }

  @Test
  void keysInTheSettingsGetTheSessionTokenUnlessItBelongsToOtherKeys() {
    AwsBasicCredentials keys = AwsBasicCredentials.create("id", "secret");
    AwsSessionCredentials session = AwsSessionCredentials.create("id", "secret", "token");
    Map<String, String> variables = new TreeMap<>();
    assertThat(S3Config.withSessionToken(keys, variables)).isEqualTo(keys);
    variables.put("AWS_SESSION_TOKEN", "token");
    assertThat(S3Config.withSessionToken(keys, variables)).isEqualTo(session);
    variables.put("AWS_ACCESS_KEY_ID", "id");
    assertThat(S3Config.withSessionToken(keys, variables)).isEqualTo(session);
    variables.put("AWS_ACCESS_KEY_ID", "other");
    assertThat(S3Config.withSessionToken(keys, variables)).isEqualTo(keys);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sso_start_url = https://raft.example/start\nsso_region = us-east-1",
        "sso_session = s\n[sso-session s]\nsso_start_url = https://raft.example\nsso_region = us-east-1"
      })
  void profileOfAwsSsoLoginIsSupported(String source) {
    String profile = "[default]\nsso_account_id = 1\nsso_role_name = raft\n" + source;
    ProfileFile file =
        ProfileFile.builder().content(profile).type(ProfileFile.Type.CONFIGURATION).build();
    assertThatThrownBy(
            () ->
                ProfileCredentialsProvider.builder()
                    .profileFile(file)
                    .profileName("default")
                    .build()
                    .resolveCredentials())
        .hasMessageNotContaining("class path");
  }
}
