package io.surestate.testkit.compat;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists what Java programs can call: a line for each class, supertype, constructor, method and field. */
final class JavaOffer {
    private JavaOffer() {}

    /** Lists everything public of these types, and what subclasses can reach. */
    static Offer of(List<Class<?>> types) {
        Offer offer = new Offer();
        types.stream().filter(JavaOffer::isReachable).forEach(type -> type(type, offer));
        return offer;
    }

    /** Lists what a program must have that implements one of these types. */
    static Offer requirementsOf(List<Class<?>> types) {
        Offer offer = new Offer();
        types.stream()
                .filter(type -> isReachable(type) && isImplementable(type))
                .forEach(type -> {
                    offer.add(type.getName() + ":");
                    Arrays.stream(type.getMethods())
                            .filter(method -> Modifier.isAbstract(method.getModifiers()))
                            .forEach(method -> offer.add(type.getName() + ": " + signature(method)));
                });
        return offer;
    }

    private static boolean isReachable(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return Modifier.isPublic(type.getModifiers()) && !type.isSynthetic() && (outer == null || isReachable(outer));
    }

    private static boolean isImplementable(Class<?> type) {
        return type.isInterface()
                || (Modifier.isAbstract(type.getModifiers())
                        && Arrays.stream(type.getDeclaredConstructors()).anyMatch(JavaOffer::isAccessible));
    }

    private static boolean isAccessible(Member member) {
        boolean inherited = Modifier.isProtected(member.getModifiers())
                && !Modifier.isFinal(member.getDeclaringClass().getModifiers());
        return (Modifier.isPublic(member.getModifiers()) || inherited) && !member.isSynthetic();
    }

    private static void type(Class<?> type, Offer offer) {
        String name = type.getName();
        offer.add(name + ": " + kind(type));
        supertypes(type).forEach(above -> offer.add(name + ": is a " + above.getName()));
        Arrays.stream(type.getDeclaredConstructors())
                .filter(JavaOffer::isAccessible)
                .forEach(constructor -> offer.add(name + ": " + signature(constructor)));
        Stream.concat(Arrays.stream(type.getMethods()), Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> isAccessible(method)
                        && method.getDeclaringClass().getPackageName().equals(type.getPackageName())
                        && !isOfObject(method))
                .forEach(method -> offer.add(name + ": " + signature(method)));
        Arrays.stream(type.getDeclaredFields())
                .filter(JavaOffer::isAccessible)
                .forEach(field -> offer.add(name + ": " + field(field)));
    }

    /** A class may become a record and back, as long as all that can be called stays. */
    private static String kind(Class<?> type) {
        if (type.isEnum()) {
            return "enum";
        }
        return type.isInterface() ? "interface" : "class";
    }

    private static Set<Class<?>> supertypes(Class<?> type) {
        Set<Class<?>> above = new LinkedHashSet<>();
        if (type.isEnum() || type.isRecord()) {
            return above;
        }
        for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
            above.add(at);
            above.addAll(Arrays.asList(at.getInterfaces()));
        }
        above.remove(type);
        return above;
    }

    /** Every object has these. */
    private static boolean isOfObject(Method method) {
        return switch (method.getName()) {
            case "equals", "hashCode", "toString" -> true;
            default -> false;
        };
    }

    private static String signature(Method method) {
        return (Modifier.isStatic(method.getModifiers()) ? "static " : "") + typeParameters(method)
                + name(method.getGenericReturnType()) + " " + method.getName() + parameters(method);
    }

    private static String signature(Constructor<?> constructor) {
        return typeParameters(constructor) + constructor.getDeclaringClass().getSimpleName() + parameters(constructor);
    }

    private static String typeParameters(Executable callable) {
        TypeVariable<?>[] variables = callable.getTypeParameters();
        return variables.length == 0
                ? ""
                : Arrays.stream(variables)
                        .map(variable -> variable.getName() + bounds(variable))
                        .collect(Collectors.joining(", ", "<", "> "));
    }

    private static String bounds(TypeVariable<?> variable) {
        return variable.getBounds().length == 1 && variable.getBounds()[0] == Object.class
                ? ""
                : " extends "
                        + Arrays.stream(variable.getBounds())
                                .map(JavaOffer::name)
                                .collect(Collectors.joining(" & "));
    }

    private static String parameters(Executable callable) {
        String checked = Arrays.stream(callable.getExceptionTypes())
                .filter(type -> !RuntimeException.class.isAssignableFrom(type) && !Error.class.isAssignableFrom(type))
                .map(Class::getName)
                .sorted()
                .collect(Collectors.joining(", "));
        return Arrays.stream(callable.getGenericParameterTypes())
                        .map(JavaOffer::name)
                        .collect(Collectors.joining(", ", "(", ")"))
                + (checked.isEmpty() ? "" : " throws " + checked);
    }

    private static String field(Field field) {
        return (Modifier.isStatic(field.getModifiers()) ? "static " : "") + name(field.getGenericType()) + " "
                + field.getName();
    }

    private static String name(Type type) {
        return type.getTypeName();
    }
}
