/** The users and ports that the random comparisons draw. Start with {@link io.nokv.system.clients.Login}. */
package io.nokv.system.clients;
