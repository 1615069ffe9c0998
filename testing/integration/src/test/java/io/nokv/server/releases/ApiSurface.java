package io.nokv.server.releases;

import com.google.protobuf.Descriptors;
import io.nokv.proto.fsmeta.v1.FsmetaProto;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Describes the Java signatures and the gRPC schema of the running release as lines, each of which later releases must also have. A line consists of
 * the name of a class or message, a space, and a member. Members include the inherited ones, so a method may move to a supertype.
 */
final class ApiSurface {
    /** Marks the line of a method that a subclass or an implementation must define. */
    static final String ABSTRACT = " abstract";
    /** The member that states that code outside NoKV can extend or implement a type. */
    static final String EXTENSIBLE = " extensible";
    static final String SCHEMA = "proto:";

    private ApiSurface() {}

    /** Prints the lines of the schema, and of the classes that the file {@code arguments[0]} lists. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        for (String name : Files.readAllLines(Path.of(arguments[0]))) {
            of(name).forEach(System.out::println);
        }
        schema().forEach(System.out::println);
    }

    /** Returns the lines of a class, or none if it is not public. */
    static SortedSet<String> of(String name) throws ClassNotFoundException {
        Class<?> type = Class.forName(name, false, ApiSurface.class.getClassLoader());
        SortedSet<String> lines = new TreeSet<>();
        for (Class<?> outer = type; outer != null; outer = outer.getEnclosingClass()) {
            if (!Modifier.isPublic(outer.getModifiers())) {
                return lines;
            }
        }
        lines.add(name + (type.isInterface() ? " interface" : " class"));
        addSupertypes(lines, name, type);
        if (!type.isSealed() && (type.isInterface()
                || (!Modifier.isFinal(type.getModifiers()) && type.getConstructors().length > 0))) {
            lines.add(name + EXTENSIBLE);
        }
        for (Constructor<?> constructor : type.getConstructors()) {
            lines.add(name + " new" + descriptor(void.class, constructor.getParameterTypes()));
        }
        for (Field field : type.getFields()) {
            if (isOurs(field.getDeclaringClass())) {
                lines.add(name + " " + field.getName() + ":" + shorten(field.getType().descriptorString()));
            }
        }
        Predicate<Method> generated = method -> Set.of("toString", "hashCode", "equals").contains(method.getName());
        for (Method method : type.getMethods()) {
            if (isOurs(method.getDeclaringClass()) && !generated.test(method)) {
                String line = name + (Modifier.isStatic(method.getModifiers()) ? " static " : " ") + method.getName()
                        + descriptor(method.getReturnType(), method.getParameterTypes());
                lines.add(line + (Modifier.isAbstract(method.getModifiers()) ? ABSTRACT : ""));
            }
        }
        return lines;
    }

    private static void addSupertypes(Set<String> lines, String name, Class<?> type) {
        List<Class<?>> direct = new ArrayList<>(List.of(type.getInterfaces()));
        if (type.getSuperclass() != null) {
            direct.add(type.getSuperclass());
        }
        for (Class<?> parent : direct) {
            if (!Set.of(Object.class, Record.class, Enum.class).contains(parent)) {
                if (Modifier.isPublic(parent.getModifiers())) {
                    lines.add(name + " is " + parent.getName());
                }
                addSupertypes(lines, name, parent);
            }
        }
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("io.nokv.");
    }

    private static String descriptor(Class<?> result, Class<?>[] parameters) {
        return shorten(MethodType.methodType(result, parameters).descriptorString());
    }

    private static String shorten(String descriptor) {
        return descriptor.replace("io/nokv/fsmeta/api/", "").replace("java/lang/", "").replace("java/util/", "");
    }

    /** Returns the calls, fields and enum values of {@code fsmeta.proto}. */
    static SortedSet<String> schema() {
        Descriptors.FileDescriptor file = FsmetaProto.getDescriptor();
        SortedSet<String> lines = new TreeSet<>();
        file.getServices().forEach(service -> service.getMethods()
                .forEach(call -> lines.add(SCHEMA + service.getName() + " " + call.getName() + "("
                        + (call.isClientStreaming() ? "stream " : "") + call.getInputType().getName() + ")"
                        + (call.isServerStreaming() ? "stream " : "") + call.getOutputType().getName())));
        addTypes(lines, file.getMessageTypes(), file.getEnumTypes());
        return lines;
    }

    private static void addTypes(Set<String> lines, List<Descriptors.Descriptor> messages,
            List<Descriptors.EnumDescriptor> enums) {
        enums.forEach(type -> type.getValues()
                .forEach(value -> lines
                        .add(SCHEMA + type.getFullName() + " " + value.getName() + "=" + value.getNumber())));
        for (Descriptors.Descriptor message : messages) {
            for (Descriptors.FieldDescriptor field : message.getFields()) {
                String type = switch (field.getType()) {
                    case MESSAGE -> field.getMessageType().getName();
                    case ENUM -> field.getEnumType().getName();
                    default -> field.getType().name();
                };
                lines.add(SCHEMA + message.getFullName() + " " + field.getName() + "=" + field.getNumber() + ":" + type
                        + (field.isRepeated() ? "[]" : ""));
            }
            addTypes(lines, message.getNestedTypes(), message.getEnumTypes());
        }
    }
}
