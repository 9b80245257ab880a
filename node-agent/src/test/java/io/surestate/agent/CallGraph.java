package io.surestate.agent;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaCodeUnitReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the calls that one thread can make. It follows calls into all implementations. A lambda or method reference counts as called,
 * unless its method hands work to another thread.
 */
final class CallGraph {
    private static final Pattern HAND_OVER = Pattern.compile(
            ".*(Executor(Service)?|WorkQueue)\\.(execute|submit|schedule)|.*CompletableFuture\\.\\w+Async|.*(ProcessDriver|SupervisedTask|HookHost)\\.submit|.*SharedCalls\\.join");

    private final Map<JavaCodeUnit, String> chains = new HashMap<>();
    private final List<JavaCodeUnitAccess<?>> calls = new ArrayList<>();

    CallGraph(Stream<? extends JavaCodeUnit> roots) {
        Deque<JavaCodeUnit> left = new ArrayDeque<>(roots.toList());
        left.forEach(root -> chains.put(root, label(root)));
        while (!left.isEmpty()) {
            JavaCodeUnit caller = left.pop();
            for (JavaCodeUnitAccess<?> call : callsOnSameThread(caller)) {
                calls.add(call);
                implementations(call)
                        .filter(callee ->
                                chains.putIfAbsent(callee, chains.get(caller) + " > " + label(callee)) == null)
                        .forEach(left::add);
            }
        }
    }

    /** Returns the calls whose target, as {@code package.Class.method}, matches. Each maps its chain of callers to the calling class. */
    Map<String, String> callsOf(String target) {
        Map<String, String> found = new TreeMap<>();
        calls.stream()
                .filter(call -> target(call).matches(target))
                .forEach(call -> found.put(
                        chains.get(call.getOrigin()) + " > " + target(call),
                        call.getOriginOwner().getSimpleName()));
        return found;
    }

    private static List<JavaCodeUnitAccess<?>> callsOnSameThread(JavaCodeUnit caller) {
        List<JavaCodeUnitAccess<?>> all = new ArrayList<>(caller.getCallsFromSelf());
        all.addAll(caller.getCodeUnitReferencesFromSelf());
        if (all.stream().anyMatch(call -> HAND_OVER.matcher(target(call)).matches())) {
            all.removeIf(call -> call.isDeclaredInLambda() || call instanceof JavaCodeUnitReference);
        }
        return all;
    }

    private static Stream<JavaCodeUnit> implementations(JavaCodeUnitAccess<?> call) {
        JavaClass owner = call.getTargetOwner();
        if (!owner.getPackageName().startsWith("io.surestate")) {
            return Stream.empty();
        }
        return Stream.concat(
                call.getTarget().resolveMember().stream(),
                owner.getAllSubclasses().stream()
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method -> method.getName().equals(call.getName())
                                && method.getParameters().size()
                                        == call.getTarget()
                                                .getRawParameterTypes()
                                                .size()));
    }

    private static String target(JavaAccess<?> call) {
        return call.getTargetOwner().getName() + "." + call.getName();
    }

    private static String label(JavaCodeUnit unit) {
        return unit.getOwner().getSimpleName() + "." + unit.getName();
    }
}
