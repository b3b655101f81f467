export const edition = "2 ü";
