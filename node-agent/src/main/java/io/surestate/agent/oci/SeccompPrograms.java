package io.surestate.agent.oci;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Compiles the seccomp filters of ranks in a step's container, which has no OCI runtime to do that. Pure. */
public final class SeccompPrograms {
    // These are instructions of classic BPF, and the results of a filter.
    private static final int LOAD = 0x20;
    private static final int AND = 0x54;
    private static final int IF_EQUAL = 0x15;
    private static final int IF_ANY_BIT = 0x45;
    private static final int RETURN = 6;
    private static final int ERRNO = 0x5_0000;
    private static final Instruction ALLOW = new Instruction(RETURN, 0, 0x7fff_0000);
    private static final Instruction DENY = new Instruction(RETURN, 0, ERRNO | SeccompProfile.EPERM);
    private static final Instruction KILL = new Instruction(RETURN, 0, 0);

    // These read struct seccomp_data.
    private static final Instruction LOAD_NUMBER = new Instruction(LOAD, 0, 0);
    private static final Instruction LOAD_ARCHITECTURE = new Instruction(LOAD, 0, 4);
    private static final Instruction LOAD_FIRST_ARGUMENT = new Instruction(LOAD, 0, 16);

    private static final int CLONE3 = 435;
    private static final int X32_BIT = 0x4000_0000;

    /** This has the numbers of x32 too. */
    static final Calls X86_64 = new Calls(
            0xc000003e,
            56,
            41,
            List.of(
                    103, 134, 136, 139, 153, 155, 156, 163, 164, 165, 166, 167, 168, 169, 170, 171, 172, 173, 174, 175,
                    176, 177, 178, 179, 180, 212, 227, 246, 248, 249, 250, 272, 300, 304, 308, 313, 320, 321, 323, 425,
                    426, 427, 428, 429, 430, 431, 432, 433, 442, 443, 528),
            List.of(92, 93, 94, 260, 105, 106, 113, 114, 116, 117, 119));

    static final Calls X86 = new Calls(
            0x40000003,
            120,
            359,
            List.of(
                    21, 22, 25, 51, 52, 62, 74, 79, 86, 87, 88, 101, 103, 110, 111, 113, 115, 121, 127, 128, 129, 130,
                    131, 135, 149, 166, 167, 169, 217, 253, 264, 283, 286, 287, 288, 310, 338, 342, 346, 350, 357, 374,
                    404, 425, 426, 427, 428, 429, 430, 431, 432, 433, 442, 443),
            List.of());
    static final Calls ARM64 = new Calls(
            0xc00000b7,
            220,
            198,
            List.of(
                    18, 39, 40, 41, 42, 58, 60, 89, 97, 104, 105, 106, 112, 116, 142, 161, 162, 170, 217, 218, 219, 224,
                    225, 262, 265, 268, 273, 280, 282, 294, 425, 426, 427, 428, 429, 430, 431, 432, 433, 442, 443),
            List.of(54, 55, 143, 144, 145, 146, 147, 149, 159));

    /**
     * Has the numbers of system calls on one architecture.
     *
     * @param audit names the architecture, as in linux/audit.h
     * @param denied are those that {@link SeccompProfile} names
     * @param changingIds set an owner, a user or groups
     */
    record Calls(int audit, int cloneCall, int socketCall, List<Integer> denied, List<Integer> changingIds) {}

    /** A test that fails skips so many instructions. */
    private record Instruction(int code, int skipped, int operand) {}

    private SeccompPrograms() {}

    /** Returns {@link SeccompProfile#standard} in hexadecimal digits. Calls of another architecture end the thread. */
    public static String confining() {
        List<Instruction> program = new ArrayList<>(List.of(LOAD_ARCHITECTURE));
        for (Calls calls : List.of(X86_64, X86, ARM64)) {
            List<Instruction> rules = new ArrayList<>(List.of(LOAD_NUMBER, new Instruction(AND, 0, ~X32_BIT)));
            calls.denied().forEach(call -> addCase(rules, call, List.of(DENY)));
            addCase(rules, CLONE3, List.of(new Instruction(RETURN, 0, ERRNO | SeccompProfile.ENOSYS)));
            addCase(rules, calls.cloneCall(), denyByArgument(IF_ANY_BIT, SeccompProfile.CLONE_NEWUSER));
            addCase(rules, calls.socketCall(), denyByArgument(IF_EQUAL, SeccompProfile.AF_VSOCK));
            rules.add(ALLOW);
            addCase(program, calls.audit(), rules);
        }
        program.add(KILL);
        return digits(program);
    }

    /**
     * Returns a filter under which a change of ids succeeds and does nothing, as under enroot. Only one id is mapped, so package
     * managers, tar and sshd would otherwise fail.
     */
    public static String fakingIds() {
        List<Instruction> program = new ArrayList<>(List.of(LOAD_ARCHITECTURE));
        for (Calls calls : List.of(X86_64, ARM64)) {
            List<Instruction> rules = new ArrayList<>(List.of(LOAD_NUMBER));
            calls.changingIds().forEach(call -> addCase(rules, call, List.of(new Instruction(RETURN, 0, ERRNO))));
            rules.add(ALLOW);
            addCase(program, calls.audit(), rules);
        }
        program.add(ALLOW);
        return digits(program);
    }

    private static List<Instruction> denyByArgument(int test, int value) {
        return List.of(LOAD_FIRST_ARGUMENT, new Instruction(test, 1, value), DENY, ALLOW);
    }

    private static void addCase(List<Instruction> program, int value, List<Instruction> body) {
        program.add(new Instruction(IF_EQUAL, body.size(), value));
        program.addAll(body);
    }

    private static String digits(List<Instruction> program) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * program.size()).order(ByteOrder.nativeOrder());
        program.forEach(one -> bytes.putShort((short) one.code())
                .put((byte) 0)
                .put((byte) one.skipped())
                .putInt(one.operand()));
        return HexFormat.of().formatHex(bytes.array());
    }
}
