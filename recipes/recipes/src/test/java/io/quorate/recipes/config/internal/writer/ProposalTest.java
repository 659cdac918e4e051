package io.quorate.recipes.config.internal.writer;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.NoNodeException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.internal.EnsembleFixture;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The last transaction of a rollout, with real servers. */
@Tag("slow")
class ProposalTest extends EnsembleFixture {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unansweredCommit_isLookedUp_orElseCannotSucceedLater(boolean wasStored)
      throws InterruptedException {
    QuorateClient writer = client("writer");
    Releases releases = Quorate.on(writer).releases(path);
    releases.draft().put("", new byte[] {1}).publish();
    Draft draft = releases.draft().put("", new byte[] {2});
    Plan plan =
        new Plan(draft.changes(), List.of(), 0, List.of(path), Map.of("", writer.get(path)), -1);
    Options options =
        new Options(
            Options.Mode.ASKED,
            Stages.parse("1"),
            LONG,
            false,
            Set.of(),
            Set.of(),
            null,
            false,
            LONG);
    Proposal proposal =
        new Proposal(
            writer,
            "id",
            "",
            plan,
            options,
            (ops, unproven) -> {
              ops.forEach(draft::with);
              return draft.publishAsync();
            });
    var at =
        new RolloutMachine.Position(
            1,
            Phase.ASKING,
            0,
            Step.DECIDE,
            1,
            List.of(),
            0,
            new Order.Starts(List.of(), List.of(), 0));
    get(proposal.announce(at));
    CompletableFuture<Optional<Release>> unknown =
        failedFuture(new OutcomeUnknownException("sent"));

    if (wasStored) {
      Optional<Release> release = get(proposal.store(at, List.of(), List.of()));
      assertThat(get(proposal.settle(unknown))).isEqualTo(release);
    } else {
      assertThatThrownBy(() -> get(proposal.settle(unknown)))
          .isInstanceOf(UnavailableException.class);
      assertThatThrownBy(() -> get(proposal.store(at, List.of(), List.of())))
          .isInstanceOf(NoNodeException.class);
    }
  }
}
