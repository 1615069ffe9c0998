/** The log of failed logins, which the server and the gateways share. Start at {@link io.nokv.base.login.FailedLogins}. */
package io.nokv.base.login;
