/** Regular expressions with the character classes and the matching rules of PostgreSQL. One search takes time that is linear in the text. */
package io.nokv.sql.regex;
