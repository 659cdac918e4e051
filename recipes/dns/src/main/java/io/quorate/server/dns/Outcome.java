package io.quorate.server.dns;

import io.netty.handler.codec.dns.DnsResponseCode;

/** How the server treats a message. */
enum Outcome {
  NOERROR(DnsResponseCode.NOERROR),
  /** The name exists, but has no record of the type. */
  NODATA(DnsResponseCode.NOERROR),
  NXDOMAIN(DnsResponseCode.NXDOMAIN),
  SERVFAIL(DnsResponseCode.SERVFAIL),
  REFUSED(DnsResponseCode.REFUSED),
  FORMERR(DnsResponseCode.FORMERR),
  NOTIMP(DnsResponseCode.NOTIMP),
  BADVERS(DnsResponseCode.BADVERS_OR_BADSIG),
  /** The message is no query, and gets no response. */
  DROPPED(DnsResponseCode.FORMERR);

  private final int code;

  Outcome(DnsResponseCode code) {
    this.code = code.intValue();
  }

  /** Returns the response code, including the upper bits that EDNS carries. */
  int code() {
    return code;
  }

  boolean isAuthoritative() {
    return this == NOERROR || this == NODATA || this == NXDOMAIN;
  }
}
