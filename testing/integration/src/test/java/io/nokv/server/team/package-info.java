/** Tests with several accounts and machines. Start with {@link io.nokv.server.team.TestBedTest}. */
package io.nokv.server.team;
