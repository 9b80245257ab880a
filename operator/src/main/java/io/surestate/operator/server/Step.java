package io.surestate.operator.server;

/** One change to the server with this ordinal. Each may be repeated, and the operator may die between any two. */
record Step(Action action, int ordinal) {
    enum Action {
        /** Deletes the pod, so that it comes back from the present template. */
        RESTART("Restarting"),
        ADD("AddingServer"),
        /** Annotates the claim. Its data is useless after the removal, which a later operator must be able to tell. */
        MARK_VOLUME("RemovingServer"),
        REMOVE("RemovingServer"),
        DELETE_VOLUME("DeletingVolume"),
        /** Nothing more can be done until this server is a healthy voter. */
        WAIT("WaitingForServer");

        private final String reason;

        Action(String reason) {
            this.reason = reason;
        }

        /** For the condition {@code Ready}. */
        String reason() {
            return reason;
        }
    }
}
