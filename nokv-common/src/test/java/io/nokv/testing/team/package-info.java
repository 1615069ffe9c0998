/** A test bed of machines with unprivileged accounts on a private network. Start with {@link io.nokv.testing.team.Team}. */
package io.nokv.testing.team;
