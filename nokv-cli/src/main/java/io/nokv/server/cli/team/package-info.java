/** The commands that secure a project and store logins. Start with {@link io.nokv.server.cli.team.SecureCommand}. */
package io.nokv.server.cli.team;
