package io.nokv.checks;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The calls between compiled methods. A call through an interface of the product ends at the interface. A test class that implements an
 * interface is reached whole once it is instantiated, because the product may call any of its methods.
 */
final class CallGraph {
    /** A method, with the internal name of its class. */
    record Method(String owner, String name, String descriptor) {
        String simpleOwner() {
            return owner.substring(owner.lastIndexOf('/') + 1);
        }

        @Override
        public String toString() {
            return simpleOwner() + "." + name;
        }
    }

    private final Map<String, ClassModel> classes = new HashMap<>();
    private final Set<String> testCode = new HashSet<>();
    private final Map<Method, List<Method>> callees = new HashMap<>();

    /** Adds the classes below a directory. */
    void add(Path directory, boolean isTestCode) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(file);
                classes.put(model.thisClass().asInternalName(), model);
                if (isTestCode) {
                    testCode.add(model.thisClass().asInternalName());
                }
            }
        }
    }

    boolean isTestCode(String owner) {
        return testCode.contains(owner);
    }

    /** Returns the class and its superclasses, as far as they were added. */
    List<ClassModel> hierarchy(String owner) {
        List<ClassModel> found = new ArrayList<>();
        for (ClassModel model = classes.get(owner); model != null; model = classes
                .get(model.superclass().map(ClassEntry::asInternalName).orElse(""))) {
            found.add(model);
        }
        return found;
    }

    /** A search for one kind of call, which caches the methods that cannot reach one. */
    final class Search {
        private final BiPredicate<Method, Method> isWanted;
        private final Predicate<Method> isOpaque;
        private final Set<Method> clean = new HashSet<>();

        /**
         * Creates a search.
         *
         * @param isWanted receives the caller and the called method
         * @param isOpaque selects the methods whose calls are not followed
         */
        Search(BiPredicate<Method, Method> isWanted, Predicate<Method> isOpaque) {
            this.isWanted = isWanted;
            this.isOpaque = isOpaque;
        }

        /** Returns a shortest chain of calls from one of the roots that ends with a wanted call. */
        Optional<List<Method>> from(List<Method> roots) {
            Map<Method, Method> callers = new HashMap<>();
            roots.forEach(root -> callers.put(root, root));
            Queue<Method> queue = new ArrayDeque<>(roots);
            for (Method caller = queue.poll(); caller != null; caller = queue.poll()) {
                if (clean.contains(caller) || isOpaque.test(caller)) {
                    continue;
                }
                for (Method called : callees.computeIfAbsent(caller, CallGraph.this::readCallees)) {
                    if (isWanted.test(caller, called)) {
                        List<Method> chain = new ArrayList<>(List.of(called, caller));
                        while (!callers.get(chain.getLast()).equals(chain.getLast())) {
                            chain.add(callers.get(chain.getLast()));
                        }
                        return Optional.of(chain.reversed());
                    }
                    if (callers.putIfAbsent(called, caller) == null) {
                        queue.add(called);
                    }
                }
            }
            clean.addAll(callers.keySet());
            return Optional.empty();
        }
    }

    /** Returns whether a method of the test code calls another directly. */
    boolean calls(Method caller, String owner, String name) {
        return isTestCode(caller.owner()) && callees.computeIfAbsent(caller, this::readCallees).stream()
                .anyMatch(called -> called.owner().equals(owner) && called.name().equals(name));
    }

    static Method of(ClassModel owner, MethodModel method) {
        return new Method(owner.thisClass().asInternalName(), method.methodName().stringValue(),
                method.methodType().stringValue());
    }

    private List<Method> readCallees(Method method) {
        List<Method> called = new ArrayList<>();
        for (ClassModel model : hierarchy(method.owner())) {
            for (MethodModel candidate : model.methods()) {
                if (candidate.methodName().equalsString(method.name())
                        && candidate.methodType().equalsString(method.descriptor())) {
                    candidate.code().ifPresent(code -> code.forEach(element -> addCalls(element, called)));
                    if (method.name().equals("<init>") && isTestCode(method.owner()) && isCallback(model)) {
                        model.methods().stream().filter(each -> !each.flags().has(AccessFlag.STATIC))
                                .forEach(each -> called.add(of(model, each)));
                    }
                    return called;
                }
            }
        }
        return called;
    }

    private static boolean isCallback(ClassModel model) {
        return model.interfaces().stream().anyMatch(each -> !each.asInternalName().equals("java/lang/AutoCloseable"))
                || model.superclass().map(ClassEntry::asInternalName)
                        .filter(name -> !name.equals("java/lang/Object") && !name.equals("java/lang/Record"))
                        .isPresent();
    }

    private void addCalls(CodeElement element, List<Method> called) {
        switch (element) {
            case InvokeInstruction call -> addMember(call.method(), called);
            case FieldInstruction access -> addInitializer(access.owner().asInternalName(), called);
            case InvokeDynamicInstruction lambda -> {
                for (LoadableConstantEntry argument : lambda.invokedynamic().bootstrap().arguments()) {
                    if (argument instanceof MethodHandleEntry handle) {
                        addMember(handle.reference(), called);
                    }
                }
            }
            default -> {}
        }
    }

    private void addMember(MemberRefEntry member, List<Method> called) {
        String owner = member.owner().asInternalName();
        called.add(new Method(owner, member.name().stringValue(), member.type().stringValue()));
        addInitializer(owner, called);
    }

    private void addInitializer(String owner, List<Method> called) {
        if (isTestCode(owner)) {
            called.add(new Method(owner, "<clinit>", "()V"));
        }
    }
}
