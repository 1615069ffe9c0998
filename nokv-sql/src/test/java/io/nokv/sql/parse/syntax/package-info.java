/** Tests of the parser. */
package io.nokv.sql.parse.syntax;
