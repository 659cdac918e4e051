/**
 * The login rule and the error format that the admin port, the console and the HTTP API share.
 *
 * <p>Starting points: {@link io.quorate.server.web.HttpLogin}, {@link
 * io.quorate.server.web.HttpProblem}.
 */
@NullMarked
package io.quorate.server.web;

import org.jspecify.annotations.NullMarked;
