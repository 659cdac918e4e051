/** Writes the JSON of the status, the audit log, HTTP errors and commands with Jackson. */
@NullMarked
package io.quorate.server.json;

import org.jspecify.annotations.NullMarked;
