/**
 * The pages that a browser gets at the HTTP port. {@link io.nokv.server.console.Console} lets people in and gives them the files of the page, which are
 * resources beside these classes, and answers in JSON that the page draws. What a user may see is asked of the namespace as he has it
 * ({@link io.nokv.fsmeta.access.AccessControl#as}); nothing is decided here. {@link io.nokv.server.console.SignIns} holds the sign-ins of
 * browsers.
 */
package io.nokv.server.console;
