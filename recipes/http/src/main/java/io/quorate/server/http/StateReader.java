package io.quorate.server.http;

import io.quorate.client.Subscription;
import io.quorate.client.connection.SessionDriver;
import io.quorate.client.connection.SessionRunner;
import io.quorate.client.session.SessionInput;
import io.quorate.client.session.SessionOutput;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.internal.ReadOp;
import io.quorate.server.QuorateServer;
import io.quorate.server.request.ServerView;
import java.util.concurrent.CompletableFuture;

/**
 * Answers the reads of a client from the state of this server, with all permissions. It needs no
 * session, so a read waits for no write and no disk. It supports neither writes nor watches.
 */
record StateReader(QuorateServer server, FairScheduler.UserQueue userQueue, SessionDriver.Sink sink)
    implements SessionRunner {
  private static final SessionOutput.Outcome UNAVAILABLE =
      new SessionOutput.Unanswered(
          SessionOutput.Reason.UNAVAILABLE, "this server does not serve at the moment");

  @Override
  public void start() {}

  @Override
  public boolean submit(SessionInput input) {
    SessionInput.Submit submit = (SessionInput.Submit) input;
    ReadOp op = ((SessionRequest.Read) submit.request()).op();
    CompletableFuture<SessionOutput.Outcome> outcome = new CompletableFuture<>();
    Subscription timer = userQueue.after(LocalClients.TIMEOUT, () -> outcome.complete(UNAVAILABLE));
    server.post(node -> node.betweenCommands(() -> outcome.complete(read(node.view(), op))));
    var unused =
        userQueue
            .nextAfter(outcome)
            .thenAccept(
                answer -> {
                  timer.close();
                  sink.output(new SessionOutput.Complete(submit.handle(), answer));
                });
    return true;
  }

  private static SessionOutput.Outcome read(ServerView view, ReadOp op) {
    return view.service() == ServerView.Service.ALL
        ? new SessionOutput.Answered(view.read(op), view.state().appliedZxid())
        : UNAVAILABLE;
  }

  @Override
  public void readIfWanted() {}
}
