package io.quorate.samples.tour;

/** What the tour counts. A zero fails: then the faults did not do what they are there for. */
enum Count {
  GRANTS("grants"),
  EXPIRIES("expiries"),
  LOSSES("losses"),
  STALE_TRIED("stale writes tried"),
  STALE_REFUSED("stale writes refused");

  private final String text;

  Count(String text) {
    this.text = text;
  }

  String text() {
    return text;
  }

  /** How many there were, by what was heard, and how many stale writes the store took. */
  long of(Transcript heard, long staleTaken) {
    return switch (this) {
      case GRANTS -> heard.all("GRANT").size();
      // Whoever left without a word did not leave by itself: its session ended.
      case EXPIRIES -> heard.allFrom(Stage.TOUR, "LEFT").size() - heard.all("BYE").size();
      case LOSSES -> heard.all("LOST").size();
      case STALE_TRIED -> heard.all("REFUSED").size() + staleTaken;
      case STALE_REFUSED -> heard.all("REFUSED").size();
    };
  }
}
