format-clock = h:mm a
