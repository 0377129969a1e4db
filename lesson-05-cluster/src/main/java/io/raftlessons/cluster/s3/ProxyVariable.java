package io.raftlessons.cluster.s3;

import com.google.common.base.Strings;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.utils.ProxyConfigProvider;
import software.amazon.awssdk.utils.ProxyEnvironmentSetting;

/** Checks {@code HTTP_PROXY} without printing its value, which may contain a password. */
final class ProxyVariable {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyVariable.class);

  /**
   * Matches a URL whose authority ends before the "@". The SDK would take the first digits of the
   * password for the proxy's port, and error messages name that port.
   */
  private static final Pattern CUT_PASSWORD = Pattern.compile("://[^#/?]*[#/?].*@");

  private ProxyVariable() {}

  /** Returns whether the variable is set, but the SDK would find no proxy or a wrong one in it. */
  static boolean isMalformed() {
    String url = ProxyEnvironmentSetting.HTTP_PROXY.getStringValue().orElse("");
    if (url.isBlank()) {
      return false;
    }
    return CUT_PASSWORD.matcher(url).find()
        || Strings.isNullOrEmpty(ProxyConfigProvider.fromEnvironmentSettings("http").host());
  }

  static void warnIfMalformed() {
    if (isMalformed()) {
      LOG.warn(
          "HTTP_PROXY is ignored, because it is not a URL such as http://USER:PASSWORD@HOST:PORT."
              + " If the password contains #, /, ? or @, put -Dhttp.proxyHost, -Dhttp.proxyPort,"
              + " -Dhttp.proxyUser and -Dhttp.proxyPassword into jvm-options instead");
    }
  }
}
