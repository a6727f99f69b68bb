//! The files that a buyer keeps of a ticket: the PDF, the image of its code, and the calendar entry.
