package io.nokv.sqlline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jline.builtins.Completers.FileNameCompleter;
import sqlline.AbstractCommandHandler;
import sqlline.Commands;
import sqlline.DispatchCallback;

/** {@code !run FILE}, with the rules of {@code -f}: sqlline's own reads what is no UTF-8 as question marks. */
final class RunCommand extends AbstractCommandHandler {
    private final NokvSqlLine line;

    RunCommand(NokvSqlLine line) {
        super(line, new String[]{"run"}, "Execute a script of SQL statements and commands: !run FILE",
                List.of(new FileNameCompleter()));
        this.line = line;
    }

    @Override
    public void execute(String command, DispatchCallback callback) {
        String name = command.replaceFirst("^\\S+\\s*", "").strip().replaceFirst("^(['\"])(.*)\\1$", "$2");
        callback.setToFailure();
        if (name.isEmpty()) {
            line.error("!run needs the name of a file");
            return;
        }
        try {
            Path file = Path.of(Commands.expand(name));
            if (line.run(Script.split(name, ScriptText.decode(name, Files.readAllBytes(file))))) {
                callback.setToSuccess();
            }
        } catch (NoSuchFileException e) {
            line.error("script " + name + " does not exist");
        } catch (IOException e) {
            line.error("cannot read the script: " + e.getMessage());
        } catch (ScriptException e) {
            line.error(e.getMessage());
        }
    }
}
