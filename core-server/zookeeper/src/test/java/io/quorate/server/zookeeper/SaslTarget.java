package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Identity;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.security.LoginRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/**
 * A DIGEST-MD5 login with a damaged token. It is refused or gives the identity of the password, and
 * no message contains the token. The nonces are random, so an input repeats only the damage.
 */
public final class SaslTarget implements FuzzTarget {
  private final Jaas jaas;

  public SaslTarget() {
    try {
      Path file = Files.createTempFile("fuzz", ".jaas");
      Files.writeString(
          file, "Server { Digest required user_ann=\"first\" user_bob=\"second\"; };");
      jaas = new Jaas(file, ServerConfig.defaults().zooKeeper());
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a client that asks to act as bob, whatever its own name is. */
  static SaslClient client(String user, String password) throws SaslException {
    CallbackHandler handler =
        callbacks -> {
          for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
              name.setName(user);
            } else if (callback instanceof PasswordCallback secret) {
              secret.setPassword(password.toCharArray());
            } else if (callback instanceof RealmCallback realm) {
              realm.setText(realm.getDefaultText());
            }
          }
        };
    return Sasl.createSaslClient(
        new String[] {"DIGEST-MD5"}, "bob", "zookeeper", "zk-sasl-md5", null, handler);
  }

  @Override
  public List<byte[]> seeds() {
    return FuzzInput.randomSeeds(200, 60);
  }

  @Override
  public boolean run(FuzzInput input) throws SaslException, LoginRefusedException {
    Jaas.Login login = jaas.new Login();
    byte[] challenge = login.evaluate(new byte[0]);
    byte[] response = client("ann", "first").evaluateChallenge(challenge);
    try {
      login.evaluate(input.oneIn(20) ? response : input.damage(response));
      assertThat(login.identity()).isEqualTo(new Identity(Identity.SASL, "ann"));
      return true;
    } catch (LoginRefusedException e) {
      assertThat(e).hasMessage("the SASL user name or password is wrong");
      assertThat(login.identity()).isNull();
      return false;
    }
  }
}
