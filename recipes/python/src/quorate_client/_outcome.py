from dataclasses import dataclass

from ._errors import GrantLostError, OutcomeUnknownError


@dataclass(eq=False)
class Outcome:
    """Ensures that a block which raises `GrantLostError` commits no fenced transaction, neither before nor later.

    `report` and `pass_fence` can run on two threads. Each sets its flag before it reads the other, so one sees both.
    """

    is_fenced: bool = False
    has_reported_loss: bool = False

    def report(self, error: BaseException | None) -> None:
        """Raises `OutcomeUnknownError` if the block ends with a loss that its caller must not retry."""
        if loss := _loss_in(error):
            self.has_reported_loss = True
            if self.is_fenced:
                raise OutcomeUnknownError(f"{loss} A fenced transaction of this block may have committed.") from error


def pass_fence(outcomes: list[Outcome]) -> bool:
    """Returns whether a transaction inside these blocks may commit."""
    if not any(each.has_reported_loss for each in outcomes):
        for each in outcomes:
            each.is_fenced = True
    return not any(each.has_reported_loss for each in outcomes)


def _loss_in(error: BaseException | None) -> GrantLostError | None:
    """Also looks into the group of a `TaskGroup`."""
    if isinstance(error, ExceptionGroup):
        return next(filter(None, map(_loss_in, error.exceptions)), None)
    return error if isinstance(error, GrantLostError) else None
