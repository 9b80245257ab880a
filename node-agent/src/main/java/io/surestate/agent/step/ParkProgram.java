package io.surestate.agent.step;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Builds {@code surestate-park DESCRIPTORS PROGRAM ARGUMENT...}, which a waiting srun becomes. Each byte of DESCRIPTORS is a
 * descriptor plus the code of the digit 0. The program waits until one of them but the first is readable, locks the first with
 * flock(2), and executes PROGRAM with the same variables. It exits with 127 if that fails.
 *
 * <p>It is written out in machine code because loading the C library alone doubles the memory of a process, and the build has no
 * compiler for nodes. The comments are the source, in the syntax of the GNU assembler. Pure.
 */
final class ParkProgram {
    static final String NAME = "surestate-park";

    private static final String X86_64 = """
            48 89 e3        #    mov rbx, rsp                     This points at argc, argv and the variables.
            48 8b 53 10     #    mov rdx, [rbx+16]                This is argv[1].
            31 f6           #    xor esi, esi
            0f b6 44 32 01  # 1: movzx eax, byte ptr [rdx+rsi+1]  The loop pushes a struct pollfd for each descriptor.
            83 e8 30        #    sub eax, 48
            78 0a           #    js 2f
            48 0f ba e8 20  #    bts rax, 32                      This is POLLIN.
            50              #    push rax
            ff c6           #    inc esi
            eb ec           #    jmp 1b
            0f b6 2a        # 2: movzx ebp, byte ptr [rdx]
            48 89 e7        #    mov rdi, rsp
            83 ca ff        #    or edx, -1
            b8 07 00 00 00  #    mov eax, 7
            0f 05           #    syscall                          poll(descriptors, count, -1)
            8d 7d d0        #    lea edi, [rbp-48]
            be 02 00 00 00  #    mov esi, 2
            b8 49 00 00 00  #    mov eax, 73
            0f 05           #    syscall                          flock(first, LOCK_EX)
            48 8d 73 18     #    lea rsi, [rbx+24]
            48 8b 3e        #    mov rdi, [rsi]
            48 8b 03        #    mov rax, [rbx]
            48 8d 54 c3 10  #    lea rdx, [rbx+rax*8+16]
            b8 3b 00 00 00  #    mov eax, 59
            0f 05           #    syscall                          execve(argv[2], argv + 2, variables)
            bf 7f 00 00 00  #    mov edi, 127
            b8 e7 00 00 00  #    mov eax, 231
            0f 05           #    syscall                          exit_group(127)
            """;

    private static final String AARCH64 = """
            f3 03 00 91  #    mov x19, sp                 The steps are those above.
            74 0a 40 f9  #    ldr x20, [x19,16]
            95 16 40 38  #    ldrb w21, [x20], 1
            e0 03 13 aa  #    mov x0, x19
            01 00 80 d2  #    mov x1, 0
            82 6a 61 38  # 1: ldrb w2, [x20,x1]
            42 c0 00 71  #    subs w2, w2, 48
            a4 00 00 54  #    b.mi 2f
            42 00 60 b2  #    orr x2, x2, 0x100000000
            02 8c 1f f8  #    str x2, [x0,-8]!
            21 04 00 91  #    add x1, x1, 1
            fa ff ff 17  #    b 1b
            02 00 80 d2  # 2: mov x2, 0
            03 00 80 d2  #    mov x3, 0
            28 09 80 d2  #    mov x8, 73
            01 00 00 d4  #    svc 0                       ppoll(descriptors, count, NULL, NULL)
            a0 c2 00 51  #    sub w0, w21, 48
            41 00 80 d2  #    mov x1, 2
            08 04 80 d2  #    mov x8, 32
            01 00 00 d4  #    svc 0                       flock(first, LOCK_EX)
            61 62 00 91  #    add x1, x19, 24
            20 00 40 f9  #    ldr x0, [x1]
            62 02 40 f9  #    ldr x2, [x19]
            62 0e 02 8b  #    add x2, x19, x2, lsl 3
            42 40 00 91  #    add x2, x2, 16
            a8 1b 80 d2  #    mov x8, 221
            01 00 00 d4  #    svc 0                       execve(argv[2], argv + 2, variables)
            e0 0f 80 d2  #    mov x0, 127
            c8 0b 80 d2  #    mov x8, 94
            01 00 00 d4  #    svc 0                       exit_group(127)
            """;

    private static final int EM_X86_64 = 62;
    private static final int EM_AARCH64 = 183;
    private static final int ET_DYN = 3;
    private static final int PT_LOAD = 1;
    private static final int PT_GNU_STACK = 0x6474e551;
    private static final int READ_EXECUTE = 5;
    private static final int READ_WRITE = 6;
    private static final int FILE_HEADER_BYTES = 64;
    private static final int SEGMENT_HEADER_BYTES = 56;
    private static final int CODE_OFFSET = FILE_HEADER_BYTES + 2 * SEGMENT_HEADER_BYTES;
    private static final int PAGE_BYTES_MAX = 1 << 16;

    private ParkProgram() {}

    /** Returns the executable for a value of {@code os.arch}. On other machines, srun waits in Perl. */
    static Optional<byte[]> of(String architecture) {
        return switch (architecture) {
            case "amd64" -> Optional.of(executable(EM_X86_64, X86_64));
            case "aarch64" -> Optional.of(executable(EM_AARCH64, AARCH64));
            default -> Optional.empty();
        };
    }

    /** The layout is that of elf(5), for a static executable that can be loaded anywhere. */
    private static byte[] executable(int machine, String listing) {
        byte[] code = HexFormat.of().parseHex(listing.replaceAll("#.*|\\s", ""));
        ByteBuffer file = ByteBuffer.allocate(CODE_OFFSET + code.length).order(ByteOrder.LITTLE_ENDIAN);
        file.put(new byte[] {0x7f, 'E', 'L', 'F', 2, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0})
                .putShort((short) ET_DYN)
                .putShort((short) machine)
                .putInt(1) // e_version
                .putLong(CODE_OFFSET) // e_entry
                .putLong(FILE_HEADER_BYTES) // e_phoff
                .putLong(0) // e_shoff
                .putInt(0) // e_flags
                .putShort((short) FILE_HEADER_BYTES)
                .putShort((short) SEGMENT_HEADER_BYTES)
                .putShort((short) 2) // e_phnum
                .position(FILE_HEADER_BYTES);
        segment(file, PT_LOAD, READ_EXECUTE, file.capacity());
        segment(file, PT_GNU_STACK, READ_WRITE, 0);
        return file.put(code).array();
    }

    /** Adds the header of a segment whose offset and addresses are 0. */
    private static void segment(ByteBuffer file, int type, int flags, long bytes) {
        file.putInt(type).putInt(flags).putLong(0).putLong(0).putLong(0);
        file.putLong(bytes).putLong(bytes).putLong(PAGE_BYTES_MAX);
    }
}
