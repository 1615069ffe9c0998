package io.nokv.checks;

import io.nokv.checks.CallGraph.Method;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A test method as its class files describe it.
 *
 * @param topLevelClass the simple name of the class that the runner selects
 * @param tags the JUnit tags of the method and of its classes
 * @param roots the method itself, and the code that JUnit runs before and after it
 */
record CompiledTest(String topLevelClass, String name, Set<String> tags, List<Method> roots) {
    private static final Set<String> TESTS = Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory",
            "TestTemplate");
    private static final Set<String> FIXTURES = Set.of("BeforeAll", "BeforeEach", "AfterEach", "AfterAll",
            "BeforeParameterizedClassInvocation", "AfterParameterizedClassInvocation");

    /** Returns the tests of a top-level class and of its {@code @Nested} classes, including inherited ones. */
    static List<CompiledTest> of(CallGraph graph, String internalName) {
        List<CompiledTest> tests = new ArrayList<>();
        collect(graph, internalName, new CompiledTest(internalName.substring(internalName.lastIndexOf('/') + 1), "",
                Set.of(), List.of()), tests);
        return tests;
    }

    private static void collect(CallGraph graph, String owner, CompiledTest enclosing, List<CompiledTest> tests) {
        List<ClassModel> hierarchy = graph.hierarchy(owner);
        if (hierarchy.getFirst().flags().has(AccessFlag.ABSTRACT)) {
            return;
        }
        CompiledTest shared = enclosing;
        List<ClassModel> types = hierarchy.stream().flatMap(type -> withInterfaces(graph, type)).distinct().toList();
        for (ClassModel type : types) {
            shared = shared.with("", type, type.methods().stream()
                    .filter(method -> method.methodName().stringValue().startsWith("<") || has(method, FIXTURES))
                    .map(method -> CallGraph.of(type, method)).toList());
        }
        int before = tests.size();
        for (ClassModel type : types) {
            for (MethodModel method : type.methods()) {
                if (has(method, TESTS)) {
                    tests.add(shared.with(method.methodName().stringValue(), method,
                            List.of(CallGraph.of(type, method))));
                }
            }
            for (String member : members(type)) {
                if (has(graph.hierarchy(member).getFirst(), Set.of("Nested"))) {
                    collect(graph, member, shared, tests);
                }
            }
        }
        boolean extendsLibrary = !hierarchy.getLast().superclass().orElseThrow().asInternalName()
                .equals("java/lang/Object");
        if (tests.size() == before && extendsLibrary && shared.topLevelClass().endsWith("Test")) {
            tests.add(shared.with("(inherited)", hierarchy.getFirst(), List.of()));
        }
    }

    private static Stream<ClassModel> withInterfaces(CallGraph graph, ClassModel type) {
        return Stream.concat(Stream.of(type),
                type.interfaces().stream().map(ClassEntry::asInternalName).filter(graph::isTestCode)
                        .flatMap(name -> withInterfaces(graph, graph.hierarchy(name).getFirst())));
    }

    private static List<String> members(ClassModel type) {
        return type.findAttribute(Attributes.innerClasses()).stream().flatMap(attribute -> attribute.classes().stream())
                .filter(inner -> inner.outerClass().filter(type.thisClass()::equals).isPresent())
                .map(inner -> inner.innerClass().asInternalName()).toList();
    }

    private CompiledTest with(String newName, AttributedElement tagged, List<Method> moreRoots) {
        Set<String> allTags = new HashSet<>(tags);
        annotations(tagged).forEach(annotation -> addTags(annotation, allTags));
        return new CompiledTest(topLevelClass, newName, allTags,
                Stream.concat(moreRoots.stream(), roots.stream()).toList());
    }

    private static void addTags(Annotation annotation, Set<String> tags) {
        if (!Set.of("Tag", "Tags").contains(annotation.classSymbol().displayName())) {
            return;
        }
        switch (annotation.elements().getFirst().value()) {
            case AnnotationValue.OfString tag -> tags.add(tag.stringValue());
            case AnnotationValue.OfArray repeated ->
                repeated.values().forEach(each -> addTags(((AnnotationValue.OfAnnotation) each).annotation(), tags));
            default -> throw new IllegalStateException("unexpected value of " + annotation);
        }
    }

    private static Stream<Annotation> annotations(AttributedElement element) {
        return element.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                .flatMap(attribute -> attribute.annotations().stream());
    }

    private static boolean has(AttributedElement element, Set<String> annotationNames) {
        return annotations(element).anyMatch(each -> annotationNames.contains(each.classSymbol().displayName()));
    }

    boolean hasAny(String... wanted) {
        return Stream.of(wanted).anyMatch(tags::contains);
    }

    @Override
    public String toString() {
        return topLevelClass + "#" + name;
    }
}
