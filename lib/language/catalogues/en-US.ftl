format-full = E, MMM d, y
format-without-year = E, MMM d
format-day-month-year = MMM d, y
format-clock = h:mm a
