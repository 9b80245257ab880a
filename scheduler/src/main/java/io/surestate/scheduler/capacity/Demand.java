package io.surestate.scheduler.capacity;

/** Classifies tasks coarsely by how many devices they ask for. Packing policies group tasks by it. */
public enum Demand {
    /** The task asks for no device. */
    NONE,
    /** The task asks for a share of one device. */
    SHARED,
    /** The task asks for one whole device. */
    ONE,
    /** The task asks for two devices. */
    TWO,
    /** The task asks for three or four devices. */
    FOUR,
    /** The task asks for five to eight devices. */
    EIGHT,
    /** The task asks for more than eight devices. */
    MORE;

    /** There are this many classes. */
    static final int COUNT = values().length;

    /** Returns the index of this class in arrays that have an element for each. */
    @SuppressWarnings("EnumOrdinal")
    int slot() {
        return ordinal();
    }

    /** Returns the class of {@code count} distinct devices that give {@code milli} in all. */
    public static Demand of(int count, long milli) {
        if (count == 0) {
            return NONE;
        }
        if (count == 1) {
            return milli < DeviceRequirement.WHOLE_MILLI ? SHARED : ONE;
        }
        if (count == 2) {
            return TWO;
        }
        if (count <= 4) {
            return FOUR;
        }
        return count <= 8 ? EIGHT : MORE;
    }

    /** Returns the class of a task of that shape. */
    public static Demand of(Shape shape) {
        return of(shape.deviceCount(), shape.deviceMilli());
    }
}
