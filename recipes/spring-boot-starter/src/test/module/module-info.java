/** The application of ModulePathTest. */
module billing {
  requires io.quorate;

  opens billing to
      com.fasterxml.jackson.databind;
}
