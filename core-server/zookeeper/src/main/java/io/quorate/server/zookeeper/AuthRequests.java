package io.quorate.server.zookeeper;

import io.quorate.data.Identity;
import io.quorate.data.internal.Credential;
import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Handles the requests with which a ZooKeeper client proves an identity: auth and SASL. */
final class AuthRequests {
  /**
   * The result of a SASL token.
   *
   * @param token for the client; null if this step needs no answer
   * @param identity null unless this step completes the login
   * @param error 0, or the error after which the connection closes
   */
  record SaslStep(byte @Nullable [] token, @Nullable Identity identity, int error) {
    /** The answer of a ZooKeeper server without SASL. */
    static final SaslStep IGNORED = new SaslStep(null, null, 0);

    static final SaslStep FAILED = new SaslStep(null, null, ErrorCode.AUTH_FAILED.wireNumber());
  }

  /** The result of checking a password or a token. */
  enum Login {
    /** The connection now has the identity of the user. */
    ACCEPTED,
    REFUSED,
    /** The name in a digest belongs to no user, so it is only a digest. */
    NO_USER
  }

  private static final Set<String> LOGIN_SCHEMES =
      Set.of(Credential.PASSWORD, Credential.TOKEN, Identity.DIGEST);

  private final ZooKeeperSession session;
  private final ZooKeeperSession.Connection connection;

  AuthRequests(ZooKeeperSession session, ZooKeeperSession.Connection connection) {
    this.session = session;
    this.connection = connection;
  }

  /** Checks a credential. The next request waits for the result. */
  void authenticate(Request request, ZooKeeperRequest.Auth auth) {
    if (auth.scheme().equals(Identity.IP)) {
      // The session has the identity of its address from the beginning.
      session.takePlace(request, response -> authenticated(request, 0));
      return;
    }
    // The certificate proves the scheme x509, and SASL has its own requests.
    byte[] credential = auth.scheme().equals(Identity.X509) ? new byte[0] : auth.credential();
    if (credential == null || auth.scheme().equals(Identity.SASL)) {
      session.takePlace(
          request, response -> authenticated(request, ErrorCode.AUTH_FAILED.wireNumber()));
      return;
    }
    session.setBusy(true);
    if (LOGIN_SCHEMES.contains(auth.scheme())) {
      connection.logIn(
          auth.scheme(),
          credential,
          login -> answerLogin(request, auth.scheme(), credential, login));
    } else {
      prove(request, auth.scheme(), credential);
    }
  }

  private void answerLogin(Request request, String scheme, byte[] credential, Login login) {
    if (login == Login.REFUSED) {
      session.takePlace(
          request, response -> authenticated(request, ErrorCode.AUTH_FAILED.wireNumber()));
      return;
    }
    // An empty credential lets the node take the user's identity from the connection. A digest
    // also gives its usual identity, which existing access control lists may contain.
    boolean isDigest = scheme.equals(Identity.DIGEST);
    if (isDigest && login == Login.ACCEPTED) {
      session.ask(
          request,
          new ClientMessage.Auth(session.nextXid(), Identity.USER, new byte[0]),
          response -> {});
    }
    prove(request, isDigest ? scheme : Identity.USER, isDigest ? credential : new byte[0]);
  }

  private void prove(Request request, String scheme, byte[] credential) {
    session.ask(
        request,
        new ClientMessage.Auth(session.nextXid(), scheme, credential),
        response -> {
          session.setBusy(false);
          authenticated(request, Results.error(response.result()));
        });
  }

  /** Evaluates a SASL token. The next request waits for the result. */
  void sasl(Request request, ZooKeeperRequest.Sasl sasl) {
    session.setBusy(true);
    connection.sasl(
        sasl.token() == null ? new byte[0] : sasl.token(), step -> answerSasl(request, step));
  }

  private void answerSasl(Request request, SaslStep step) {
    Consumer<ServerMessage.Response> answered =
        response -> {
          session.setBusy(false);
          session.send(
              ReplyCodec.encode(
                  new ReplyCodec.Header(request.xid(), 0, step.error()),
                  new ZooKeeperReply.Token(step.token())));
          if (step.error() != 0) {
            session.end();
          }
        };
    if (step.identity() == null) {
      session.takePlace(request, answered);
    } else {
      // This lets the node take the new identity from the connection.
      session.ask(
          request, new ClientMessage.Auth(session.nextXid(), Identity.SASL, new byte[0]), answered);
    }
  }

  private void authenticated(Request request, int error) {
    session.reply(request.xid(), 0, error);
    if (error != 0) {
      session.end();
    }
  }
}
