/**
 * Certificates of the ports, and logins. Their slow steps run on threads of their own.
 *
 * <p>{@code docs/security.md} has the threat model and the remaining risks, and ADR 0019 the
 * design. {@code AccessMatrixTest} runs the commands of {@code docs/security.md}, and checks its
 * table of permissions.
 *
 * <h2>Defences</h2>
 *
 * <ul>
 *   <li>Nothing reaches the log before a required login, unless {@code digest} counts as one.
 *   <li>A session has a random secret of 128 bits, and the servers store only its hash. Sessions
 *       that were imported from ZooKeeper are weaker.
 *   <li>The passwords of the users file are hashed with PBKDF2, SHA-512, a random salt and 210,000
 *       iterations. An address that guesses must pause.
 *   <li>Names in the users file have no colon, so a signed token cannot pass for one of these
 *       users.
 *   <li>A Kerberos principal named {@code super} keeps its host and realm, because {@code
 *       sasl:super} matches every {@code sasl} entry.
 *   <li>The HTTP ports check {@code Origin} and {@code Sec-Fetch-Site} against requests from the
 *       pages of other sites. Without a login, they also check {@code Host}. Probes and {@code
 *       /metrics} accept any host name.
 *   <li>The server creates {@code data.dir} with the mode 0700 (etcd's CVE-2020-15113).
 * </ul>
 *
 * <h2>Published vulnerabilities of ZooKeeper</h2>
 *
 * <p>Each item names the rule that prevents the same fault here, and its test.
 *
 * <ul>
 *   <li>CVE-2026-24308: Secrets have a type that prints no content ({@code LoginTest}).
 *   <li>CVE-2026-24281: The check of host names makes no reverse lookup ({@code PeerTlsTest}).
 *   <li>CVE-2025-58457: Every admin page needs a role, unless it is listed as open ({@code
 *       AdminAccessTest}).
 *   <li>CVE-2024-51504: No header gives an address ({@code AdminAccessTest}).
 *   <li>CVE-2024-23944: Each watch event is checked against the ACL at its zxid ({@code
 *       WatchMoveTest}).
 *   <li>CVE-2023-44981: A certificate without a host matches no member ({@code PeerTlsTest}).
 *   <li>CVE-2019-0201: Only clients with ADMIN see the hashes in an ACL ({@code
 *       AccessAndQuotaTest}).
 *   <li>CVE-2018-8012: Beyond loopback, peers need TLS or a secret. With a {@code zoo.cfg}, the
 *       server only warns ({@code PeerTlsTest}, {@code PeerHandshakeTest}).
 *   <li>CVE-2017-5637: {@code wchp} and {@code wchc} are off by default, and answer in pages
 *       ({@code FourLetterWordsTest}).
 *   <li>ZOOKEEPER-4839: Each SASL login has its own state ({@code SaslTest}).
 *   <li>ZOOKEEPER-2590: {@code exists} needs READ ({@code DifferentialTest}).
 *   <li>ZOOKEEPER-4958: No setting turns the check of host names off ({@code TlsTest}).
 *   <li>ZOOKEEPER-4992: CAs with the same name are all trusted ({@code TlsTest}).
 *   <li>ZOOKEEPER-3769: A malformed peer message closes only its own connection ({@code
 *       PeerPortFuzzTest}).
 * </ul>
 */
@NullMarked
package io.quorate.server.security;

import org.jspecify.annotations.NullMarked;
